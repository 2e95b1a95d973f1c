/**
 * TLS certificates from PEM files: a key manager ({@link io.jangada.tls.Identity}) and a trust
 * manager ({@link io.jangada.tls.Trust}).
 *
 * <p>The key manager and the trust manager reload their files when those change, so certificates
 * can be rotated without a restart. They implement the JDK's standard interfaces and open no
 * sockets, so they work with any TLS stack that accepts those:
 *
 * <pre>{@code
 * Identity identity = Identity.of(certificateFile, keyFile);
 * Trust trust = Trust.of(caFile, null, Demands.NONE);
 * SSLContext context = SSLContext.getInstance("TLS");
 * context.init(new KeyManager[] {identity}, new TrustManager[] {trust}, null);
 * }</pre>
 */
@NullMarked
package io.jangada.tls;

import org.jspecify.annotations.NullMarked;
