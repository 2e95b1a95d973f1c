package io.jangada.node.internal.codec;

import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import java.util.Map;
import java.util.TreeMap;

/**
 * What the log says about the application's codecs.
 *
 * @param members what each member could read when a leader last heard of it; empty at first
 * @param usedVersion the highest version of the command codec that a command has needed
 */
public record CodecRecord(Map<ServerId, CodecSupport> members, int usedVersion) {
    public static final CodecRecord NONE = new CodecRecord(Map.of(), 1);

    /** Returns the used version in one line, and then one line for each member, by id. */
    public Bytes encode() {
        StringBuilder text = new StringBuilder(usedVersion + "\n");
        new TreeMap<>(members)
                .forEach((id, support) -> text.append(id.value() + " " + support.format() + "\n"));
        return Bytes.utf8(text.toString());
    }

    /** Throws {@link IllegalArgumentException} unless the bytes are from {@link #encode}. */
    public static CodecRecord decode(Bytes bytes) {
        String[] lines = bytes.text().split("\n", -1);
        Map<ServerId, CodecSupport> members = new TreeMap<>();
        for (int i = 1; i < lines.length - 1; i++) {
            String[] fields = lines[i].split(" ", 2);
            CodecSupport support = fields.length == 2 ? CodecSupport.parse(fields[1]) : null;
            if (support == null) {
                throw new IllegalArgumentException("the record of the codecs is malformed");
            }
            members.put(new ServerId(Long.parseLong(fields[0])), support);
        }
        return new CodecRecord(members, Integer.parseInt(lines[0]));
    }

    /** Takes the members of {@code next} if it has any. The used version never falls. */
    public CodecRecord merge(CodecRecord next) {
        return new CodecRecord(
                next.members.isEmpty() ? members : next.members,
                Math.max(usedVersion, next.usedVersion));
    }
}
