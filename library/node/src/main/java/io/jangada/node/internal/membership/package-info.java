/** Carries out membership changes and tracks the members' versions. */
@NullMarked
package io.jangada.node.internal.membership;

import org.jspecify.annotations.NullMarked;
