/** Wires, starts and stops one member. Start at {@code MemberServer}. */
@NullMarked
package io.jangada.server.member;

import org.jspecify.annotations.NullMarked;
