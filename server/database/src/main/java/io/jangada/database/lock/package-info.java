/**
 * What a Lock or Campaign call writes, when it is granted, and how it leaves the queue. Start with
 * {@link LockProtocol}. {@code database/DESIGN.md} gives the rules.
 */
@NullMarked
package io.jangada.database.lock;

import org.jspecify.annotations.NullMarked;
