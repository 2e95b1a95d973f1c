package io.jangada.server.member;

import io.jangada.standby.state.StandbyState;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Finds a {@code --follow} that the cluster would ignore. The flag may outlast a promotion or a
 * switchover, but one that names a new source says that this cluster must take no writes.
 */
final class FollowFlagCheck {
    private FollowFlagCheck() {}

    /** Returns why the member must not run, or null. */
    static @Nullable String check(String flag, StandbyState state) {
        boolean isPromoted = state.phase() == StandbyState.Phase.PROMOTED;
        if (flag.isEmpty() || (!isPromoted && state.route().assigned().isEmpty())) {
            return null;
        }
        List<String> known = new ArrayList<>(state.route().members());
        known.addAll(split(state.source()));
        known.addAll(split(state.route().assigned()));
        return Collections.disjoint(split(flag), known)
                ? "--follow names %s, but this cluster %s; start it without --follow; if that is a new source to follow, then run \"jangada standby rejoin %s\""
                        .formatted(
                                flag,
                                isPromoted
                                        ? "was promoted, and takes writes"
                                        : "was told to follow " + state.sourceName(),
                                flag)
                : null;
    }

    private static List<String> split(String endpoints) {
        return List.of(endpoints.split(",", -1));
    }
}
