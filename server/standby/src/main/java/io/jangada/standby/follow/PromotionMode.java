package io.jangada.standby.follow;

/** How an operator wants a standby to take over. */
public enum PromotionMode {
    /** Fences the source, and loses nothing. */
    PLANNED,
    /** Like {@link #PLANNED}, and the source then follows the promoted cluster. */
    SWITCHOVER,
    /** Does without the source. */
    FORCED
}
