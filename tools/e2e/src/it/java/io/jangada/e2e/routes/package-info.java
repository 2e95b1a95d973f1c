/** Every route under every kind of load. */
@NullMarked
package io.jangada.e2e.routes;

import org.jspecify.annotations.NullMarked;
