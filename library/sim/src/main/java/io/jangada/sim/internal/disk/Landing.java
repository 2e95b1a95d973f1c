package io.jangada.sim.internal.disk;

/**
 * The state in which a write that was not yet durable is found after a power cut. For a file size
 * or a directory change, every value other than {@link #NEW} means {@link #OLD}.
 */
public enum Landing {
    /** The write was lost. */
    OLD,
    /** The write persisted. */
    NEW,
    /** The sector holds zeros. */
    ZEROS,
    /** The sector holds unrelated bytes. */
    GARBAGE
}
