package io.jangada.spring;

/** The builder has refused a setting, a file or a port. */
final class MemberStartException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String property;

    MemberStartException(String property, Exception cause) {
        super(property + ": " + cause.getMessage(), cause);
        this.property = property;
    }

    /** The prefix of the member's or the host's properties. */
    String prefix() {
        return property.startsWith(RaftHostProperties.PREFIX)
                ? RaftHostProperties.PREFIX
                : RaftNodeProperties.PREFIX;
    }
}
