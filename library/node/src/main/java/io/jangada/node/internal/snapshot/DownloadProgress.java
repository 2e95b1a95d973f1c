package io.jangada.node.internal.snapshot;

/** The bytes downloaded so far, and the size of the snapshot. */
public record DownloadProgress(long bytes, long totalBytes) {
    static final DownloadProgress NONE = new DownloadProgress(0, 0);
}
