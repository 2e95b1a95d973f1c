package io.jangada.web;

import java.util.function.BiConsumer;

/** The headers that every response of the console and the playground carries. */
public final class SecurityHeaders {
    /**
     * Allows only this origin's own files. With Trusted Types, no script can pass a string to the
     * HTML parser, except lit-html for its constant templates.
     */
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                    + " frame-ancestors 'none'; require-trusted-types-for 'script';"
                    + " trusted-types lit-html";

    private SecurityHeaders() {}

    /** Passes the lower-case name and the value of each header to the consumer. */
    public static void forEach(BiConsumer<String, String> header) {
        header.accept("content-security-policy", CONTENT_SECURITY_POLICY);
        header.accept("x-frame-options", "DENY");
        header.accept("x-content-type-options", "nosniff");
        header.accept("referrer-policy", "same-origin");
        header.accept("cross-origin-resource-policy", "same-origin");
    }
}
