/** Members that join, leave and return. */
@NullMarked
package io.jangada.e2e.membership;

import org.jspecify.annotations.NullMarked;
