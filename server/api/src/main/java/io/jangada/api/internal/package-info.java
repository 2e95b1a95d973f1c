/**
 * What the server and the client share beside the generated classes: Jangada's own gRPC metadata
 * and status fields, and helpers for their command lines.
 *
 * <p>Internal to Jangada: public only for its other modules. This package is not part of the API
 * and may change in any release.
 */
@NullMarked
package io.jangada.api.internal;

import org.jspecify.annotations.NullMarked;
