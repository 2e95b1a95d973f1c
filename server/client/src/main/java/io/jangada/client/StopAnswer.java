package io.jangada.client;

/** One member's answer to {@link AsyncClient#canStop}. It is immutable. */
public final class StopAnswer {
    private final boolean allowed;
    private final String explanation;

    StopAnswer(boolean allowed, String explanation) {
        this.allowed = allowed;
        this.explanation = explanation;
    }

    /** Returns true only if the other voters have shown that they can commit without the member. */
    public boolean isAllowed() {
        return allowed;
    }

    /** Returns one line for an operator, and one more for each voter that is missing. */
    public String explanation() {
        return explanation;
    }

    @Override
    public String toString() {
        return explanation;
    }
}
