package io.jangada.database.consistency;

/** What a consistency check says about one member's store. */
public enum CheckVerdict {
    /** A majority of the voters has the same hash. */
    AGREES,

    /** A majority of the voters shares another hash. */
    OUTVOTED,

    /** A voter has another hash, and no hash has a majority. */
    DISPUTED,

    /** Too few voters have reported, and none of them has another hash. */
    INCONCLUSIVE
}
