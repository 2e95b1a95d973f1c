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
 * @param usedUntil the last index of a batch that has needed that version, or 0
 */
public record CodecRecord(Map<ServerId, CodecSupport> members, int usedVersion, long usedUntil) {
    public static final CodecRecord NONE = new CodecRecord(Map.of(), 1, 0);

    /** Returns one line for each of the two numbers, and then for each member, by id. */
    public Bytes encode() {
        StringBuilder text = new StringBuilder(usedVersion + "\n" + usedUntil + "\n");
        new TreeMap<>(members)
                .forEach((id, support) -> text.append(id.value() + " " + support.format() + "\n"));
        return Bytes.utf8(text.toString());
    }

    /** Throws {@link IllegalArgumentException} unless the bytes are from {@link #encode}. */
    public static CodecRecord decode(Bytes bytes) {
        String[] lines = bytes.text().split("\n", -1);
        if (lines.length < 3) {
            throw new IllegalArgumentException("the record of the codecs is truncated");
        }
        Map<ServerId, CodecSupport> members = new TreeMap<>();
        for (int i = 2; i < lines.length - 1; i++) {
            String[] fields = lines[i].split(" ", 2);
            CodecSupport support = fields.length == 2 ? CodecSupport.parse(fields[1]) : null;
            if (support == null) {
                throw new IllegalArgumentException("the record of the codecs is malformed");
            }
            members.put(new ServerId(Long.parseLong(fields[0])), support);
        }
        return new CodecRecord(members, Integer.parseInt(lines[0]), Long.parseLong(lines[1]));
    }

    public CodecRecord withMembers(Map<ServerId, CodecSupport> next) {
        return new CodecRecord(next, usedVersion, usedUntil);
    }

    /** Notes that the commands up to {@code lastIndex} need {@code version}. */
    public CodecRecord withUse(int version, long lastIndex) {
        return version < usedVersion ? this : new CodecRecord(members, version, lastIndex);
    }
}
