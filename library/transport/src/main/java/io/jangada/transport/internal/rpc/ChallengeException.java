package io.jangada.transport.internal.rpc;

import java.io.IOException;

/**
 * Refuses a call until its caller repeats it with a proof. The message is for a caller that cannot
 * answer a challenge.
 */
public final class ChallengeException extends IOException {
    private static final long serialVersionUID = 1;

    private final String challenge;

    /**
     * @param challenge one line of printable ASCII
     */
    public ChallengeException(String message, String challenge) {
        super(message);
        this.challenge = challenge;
    }

    public String challenge() {
        return challenge;
    }
}
