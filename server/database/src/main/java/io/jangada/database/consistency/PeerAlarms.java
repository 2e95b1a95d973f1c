package io.jangada.database.consistency;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The alarms of the other members, as far as the log since the last start or restore shows them.
 */
final class PeerAlarms {
    private record Alarm(long index, boolean raised) {}

    private final TreeMap<ServerId, Alarm> latest = new TreeMap<>();

    /** Raises or clears an alarm, unless a later log entry has already decided about it. */
    void set(ServerId member, long index, boolean raised) {
        latest.merge(
                member,
                new Alarm(index, raised),
                (known, next) -> next.index >= known.index ? next : known);
    }

    void clear() {
        latest.clear();
    }

    void forgetRemoved(Members members) {
        latest.keySet().retainAll(members.all());
    }

    List<ServerId> raised() {
        return latest.entrySet().stream()
                .filter(each -> each.getValue().raised)
                .map(Map.Entry::getKey)
                .toList();
    }
}
