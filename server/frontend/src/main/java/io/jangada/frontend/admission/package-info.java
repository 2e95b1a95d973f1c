/**
 * Overload protection: rejects key-value calls early and throttles new connections when more arrive
 * than the member can serve.
 */
@NullMarked
package io.jangada.frontend.admission;

import org.jspecify.annotations.NullMarked;
