package io.jangada.spring;

/** The builder has refused a setting, a file or a port. */
final class MemberStartException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MemberStartException(String property, Exception cause) {
        super(property + ": " + cause.getMessage(), cause);
    }
}
