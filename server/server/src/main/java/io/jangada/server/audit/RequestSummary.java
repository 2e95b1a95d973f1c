package io.jangada.server.audit;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.jangadapb.StandbyPromoteRequest;
import io.jangada.frontend.log.UserText;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a log may say of a request: its keys, names and ids. It copies only the fields that it
 * names, so a value, a password or a new field cannot reach a log. It keeps nothing else of the
 * request.
 */
public final class RequestSummary {
    static final int KEYS_MAX = 256;

    /** No key is added once the texts of the earlier ones have this many characters. */
    static final int KEY_CHARACTERS_MAX = 32 << 10;

    private static final int URLS_MAX = 8;

    /**
     * The fields that a line shows, by the name of the message, as {@code path=label}. Bytes are a
     * key, which its {@code range_end} accompanies, and all else is a detail.
     */
    static final Map<String, List<String>> SHOWN =
            """
            WatchCreateRequest key=watch
            KeyListRequest prefix=list
            KeyUsageRequest prefix=list
            CompactionRequest revision=compact_revision
            LeaseGrantRequest ID=lease TTL=ttl
            LeaseGrantResponse ID=lease
            LeaseRevokeRequest ID=lease
            LeaseTimeToLiveRequest ID=lease
            LockRequest name=lock lease=lease
            UnlockRequest key=delete
            CampaignRequest name=lock lease=lease
            ProclaimRequest leader.key=put
            ResignRequest leader.key=delete
            LeaderRequest name=list
            AuthenticateRequest name=user
            AuthUserAddRequest name=user
            AuthUserGetRequest name=user
            AuthUserDeleteRequest name=user
            AuthUserChangePasswordRequest name=user
            AuthUserGrantRoleRequest user=user role=role
            AuthUserRevokeRoleRequest name=user role=role
            AuthRoleAddRequest name=role
            AuthRoleGetRequest role=role
            AuthRoleDeleteRequest role=role
            AuthRoleGrantPermissionRequest name=role perm.permType=permission perm.key=grant
            AuthRoleRevokePermissionRequest role=role key=revoke
            MemberAddRequest peerURLs=peer_urls isLearner=learner
            MemberAddResponse member.ID=member
            MemberUpdateRequest ID=member peerURLs=peer_urls
            MemberRemoveRequest ID=member
            MemberPromoteRequest ID=member
            MemberReadmitRequest ID=member
            StandbyRejoinRequest endpoints=source
            StandbyFenceRequest action=action id=fence
            MoveLeaderRequest targetID=member
            AlarmRequest action=action alarm=alarm memberID=member
            DowngradeRequest action=action version=version
            """
                    .lines()
                    .map(row -> List.of(row.split(" ", -1)))
                    .collect(Collectors.toMap(List::getFirst, row -> row.subList(1, row.size())));

    private static final Set<String> IDS = Set.of("lease", "member", "fence");

    private final JsonArray keys = new JsonArray(1);
    private final JsonObject details = new JsonObject();
    private int keyCharacters;
    private int omittedKeys;

    private RequestSummary() {}

    public static RequestSummary of(Object request) {
        RequestSummary summary = new RequestSummary();
        summary.add(request);
        return summary;
    }

    /** Adds a request, or the ids that the member has chosen in a response. */
    void add(Object message) {
        switch (message) {
            case PutRequest put -> {
                addKey("put", "", put.getKey(), ByteString.EMPTY);
                addId("lease", put.getLease());
            }
            case RangeRequest range -> addKey("get", "", range.getKey(), range.getRangeEnd());
            case DeleteRangeRequest delete ->
                    addKey("delete", "", delete.getKey(), delete.getRangeEnd());
            case TxnRequest txn -> {
                // The writes come first, so that compares and reads cannot push them out of a line.
                addTxn(txn, "", true);
                addTxn(txn, "", false);
            }
            case StandbyPromoteRequest promote ->
                    details.addProperty("mode", promote.getForce() ? "FORCED" : "PLANNED");
            case Message other -> {
                for (String shown :
                        SHOWN.getOrDefault(other.getDescriptorForType().getName(), List.of())) {
                    int equals = shown.indexOf('=');
                    addField(other, shown.substring(0, equals), shown.substring(equals + 1));
                }
            }
            default -> {}
        }
    }

    private void addField(Message message, String path, String label) {
        String[] names = path.split("\\.", 2);
        switch (valueOf(message, names[0])) {
            case Message inner -> addField(inner, names[1], label);
            case ByteString key ->
                    addKey(
                            label,
                            "",
                            key,
                            valueOf(message, "range_end") instanceof ByteString end
                                    ? end
                                    : ByteString.EMPTY);
            case Long id when IDS.contains(label) -> addId(label, id);
            case Long number -> details.addProperty(label, number);
            case Boolean flag -> details.addProperty(label, flag);
            case String name -> details.addProperty(label, AuditText.of(name));
            case EnumValueDescriptor choice ->
                    details.addProperty(
                            label, choice.getIndex() < 0 ? "UNRECOGNIZED" : choice.getName());
            case List<?> urls -> addUrls(label, urls);
            case null, default -> throw new IllegalArgumentException("no line can show " + path);
        }
    }

    private static @Nullable Object valueOf(Message message, String name) {
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
        return field == null ? null : message.getField(field);
    }

    /** {@code branch} is that of the outermost transaction, and empty for that one itself. */
    private void addTxn(TxnRequest txn, String branch, boolean writes) {
        addBranch(txn.getSuccessList(), branch.isEmpty() ? "success" : branch, writes);
        addBranch(txn.getFailureList(), branch.isEmpty() ? "failure" : branch, writes);
        if (!writes) {
            txn.getCompareList()
                    .forEach(compare ->
                            addKey("compare", branch, compare.getKey(), compare.getRangeEnd()));
        }
    }

    private void addBranch(List<RequestOp> ops, String branch, boolean writes) {
        for (RequestOp op : ops) {
            if (op.hasRequestTxn()) {
                addTxn(op.getRequestTxn(), branch, writes);
            } else if (writes && op.hasRequestPut()) {
                addKey("put", branch, op.getRequestPut().getKey(), ByteString.EMPTY);
            } else if (writes && op.hasRequestDeleteRange()) {
                DeleteRangeRequest delete = op.getRequestDeleteRange();
                addKey("delete", branch, delete.getKey(), delete.getRangeEnd());
            } else if (!writes && op.hasRequestRange()) {
                RangeRequest range = op.getRequestRange();
                addKey("get", branch, range.getKey(), range.getRangeEnd());
            }
        }
    }

    private void addKey(String op, String branch, ByteString key, ByteString end) {
        if (keys.size() == KEYS_MAX || keyCharacters >= KEY_CHARACTERS_MAX) {
            omittedKeys++;
            return;
        }
        JsonObject entry = new JsonObject();
        entry.addProperty("op", op);
        entry.addProperty("key", counted(key));
        if (!end.isEmpty()) {
            entry.addProperty("range_end", counted(end));
        }
        if (!branch.isEmpty()) {
            entry.addProperty("branch", branch);
        }
        keys.add(entry);
    }

    private String counted(ByteString key) {
        String text = AuditText.of(key);
        keyCharacters += text.length();
        return text;
    }

    /** Ids are hexadecimal, as the command line prints them. Zero means none. */
    private void addId(String field, long id) {
        if (id != 0) {
            details.addProperty(field, Long.toHexString(id));
        }
    }

    /** What precedes an at sign in a URL may be a password. */
    private void addUrls(String label, List<?> urls) {
        JsonArray texts = new JsonArray();
        urls.stream()
                .limit(URLS_MAX)
                .map(Object::toString)
                .forEach(url -> texts.add(AuditText.of(url.substring(url.lastIndexOf('@') + 1))));
        if (urls.size() > URLS_MAX) {
            texts.add(AuditText.TRUNCATED);
        }
        details.add(label, texts);
    }

    void addTo(JsonObject line) {
        if (!keys.isEmpty()) {
            line.add("keys", keys);
        }
        if (omittedKeys > 0) {
            line.addProperty("keys_omitted", omittedKeys);
        }
        if (!details.isEmpty()) {
            line.add("details", details);
        }
    }

    /**
     * Returns the first key and the number of the others, or an empty string if there is no key.
     */
    public String describeKeys() {
        if (keys.isEmpty()) {
            return "";
        }
        int others = keys.size() - 1 + omittedKeys;
        String first = UserText.quote(keys.get(0).getAsJsonObject().get("key").getAsString());
        return "key " + first + (others > 0 ? " and " + others + " more" : "");
    }
}
