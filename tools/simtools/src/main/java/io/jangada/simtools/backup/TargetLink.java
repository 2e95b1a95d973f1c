package io.jangada.simtools.backup;

import io.jangada.backup.archive.targets.BackupTarget;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** One cluster's way to a target, which can be cut while another cluster's works. */
final class TargetLink implements BackupTarget {
    boolean isCut;

    /** Whether the link breaks during the next file of data, which then arrives late. */
    boolean stallsNextFile;

    private final MemoryTarget target;
    private final Map<String, byte[]> inFlight = new LinkedHashMap<>();

    TargetLink(MemoryTarget target) {
        this.target = target;
    }

    /** Mends the link, and returns the number of late files that have arrived. */
    int heal() throws IOException {
        isCut = stallsNextFile = false;
        for (var file : inFlight.entrySet()) {
            target.write(file.getKey(), file.getValue().length, out -> out.write(file.getValue()));
        }
        int arrived = inFlight.size();
        inFlight.clear();
        return arrived;
    }

    private MemoryTarget reach() throws IOException {
        if (isCut) {
            throw new IOException("the target is unreachable");
        }
        return target;
    }

    @Override
    public void write(String name, long bytes, Contents contents) throws IOException {
        if (stallsNextFile && !isCut && (name.endsWith(".log") || name.endsWith(".db"))) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            contents.writeTo(out);
            inFlight.put(name, out.toByteArray());
            isCut = true;
        }
        reach().write(name, bytes, contents);
    }

    @Override
    public long writeBufferBytes(long bytes) {
        return target.writeBufferBytes(bytes);
    }

    @Override
    public InputStream read(String name) throws IOException {
        return reach().read(name);
    }

    @Override
    public void list(String folder, Consumer<String> visitor) throws IOException {
        reach().list(folder, visitor);
    }

    @Override
    public void delete(String name) throws IOException {
        reach().delete(name);
    }

    @Override
    public void discardAbandonedWrites() throws IOException {
        reach().discardAbandonedWrites();
    }

    @Override
    public String toString() {
        return target.toString();
    }
}
