/** Members that join, leave and return. */
@NullMarked
package io.jangada.server.it.membership;

import org.jspecify.annotations.NullMarked;
