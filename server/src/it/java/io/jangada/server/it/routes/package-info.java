/** Every route under every kind of load. */
@NullMarked
package io.jangada.server.it.routes;

import org.jspecify.annotations.NullMarked;
