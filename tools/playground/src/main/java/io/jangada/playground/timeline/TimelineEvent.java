package io.jangada.playground.timeline;

/** One sentence of the event log. */
public record TimelineEvent(long at, Tone tone, String text) {
    /** How the page marks an event. */
    public enum Tone {
        INFO,
        SUCCESS,
        WARNING,
        /** The user or a scene did something. */
        ACTION
    }
}
