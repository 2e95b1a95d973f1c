/**
 * What a member of a standby does with the source: following, promotion, verification and
 * linearizable reads. Start with {@link io.jangada.standby.follow.SourceFollower}.
 */
@NullMarked
package io.jangada.standby.follow;

import org.jspecify.annotations.NullMarked;
