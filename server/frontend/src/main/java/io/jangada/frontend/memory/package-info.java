/**
 * A member's memory budget, the account in which calls take slots and reserve memory, and the means
 * to give its JVM the heap that it needs.
 */
@NullMarked
package io.jangada.frontend.memory;

import org.jspecify.annotations.NullMarked;
