package io.jangada.backup.etcdfile;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;

import io.jangada.backup.bbolt.BboltReader;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the membership from etcd's database, without reading its keys. */
public final class EtcdMembers {
    /** The fields of etcd's JSON that are needed. A member that never started has no name. */
    @SuppressWarnings("IdentifierName")
    private record Member(@Nullable String name, @Nullable List<String> peerURLs) {}

    private EtcdMembers() {}

    /** Returns the peer URLs of each member that has started, by the member's name. */
    public static SortedMap<String, List<String>> read(Path database) throws IOException {
        SortedMap<String, List<String>> members = new TreeMap<>();
        Gson gson = new Gson();
        try (BboltReader reader = BboltReader.open(database)) {
            reader.scan(
                    EtcdSchema.MEMBERS_BUCKET::equals,
                    (_, entry) -> {
                        String json = StandardCharsets.UTF_8.decode(entry.value()).toString();
                        try {
                            Member member = gson.fromJson(json, Member.class);
                            if (member != null && member.name != null && member.peerURLs != null) {
                                members.put(member.name, member.peerURLs);
                            }
                        } catch (JsonParseException _) {
                            throw reader.damaged(
                                    entry.offset(), "the record of a member is corrupt");
                        }
                    });
        }
        return members;
    }
}
