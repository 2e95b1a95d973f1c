/**
 * The servers on a member's client ports, and the routing of plain HTTP. Start with {@link
 * ClientFrontend}.
 */
@NullMarked
package io.jangada.frontend;

import org.jspecify.annotations.NullMarked;
