package io.jangada.database.consistency;

/** How far a member trusts its own store. It serves clients only from a trusted one. */
public enum StoreTrust {
    TRUSTED,

    /** The member has started, and waits for the check that its policy demands. */
    UNCHECKED,

    /**
     * The alarm is from before a restart or a restore, and no check has confirmed or cleared it.
     */
    SUSPECT,

    /** See {@link CheckVerdict#DISPUTED}. */
    DISPUTED,

    /** See {@link CheckVerdict#OUTVOTED}. The store is about to be rebuilt. */
    OUTVOTED
}
