package io.jangada.server.audit;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;

import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.AuthRoleAddRequest;
import io.jangada.api.etcdserverpb.AuthRoleDeleteRequest;
import io.jangada.api.etcdserverpb.AuthRoleGetRequest;
import io.jangada.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcdserverpb.AuthUserAddRequest;
import io.jangada.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.jangada.api.etcdserverpb.AuthUserDeleteRequest;
import io.jangada.api.etcdserverpb.AuthUserGetRequest;
import io.jangada.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.jangada.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.DowngradeRequest;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrantResponse;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.jangada.api.etcdserverpb.MemberAddRequest;
import io.jangada.api.etcdserverpb.MemberAddResponse;
import io.jangada.api.etcdserverpb.MemberPromoteRequest;
import io.jangada.api.etcdserverpb.MemberRemoveRequest;
import io.jangada.api.etcdserverpb.MemberUpdateRequest;
import io.jangada.api.etcdserverpb.MoveLeaderRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.jangadapb.KeyListRequest;
import io.jangada.api.jangadapb.KeyUsageRequest;
import io.jangada.api.jangadapb.MemberReadmitRequest;
import io.jangada.api.jangadapb.StandbyFenceRequest;
import io.jangada.api.jangadapb.StandbyPromoteRequest;
import io.jangada.api.jangadapb.StandbyRejoinRequest;
import io.jangada.api.v3electionpb.CampaignRequest;
import io.jangada.api.v3electionpb.LeaderRequest;
import io.jangada.api.v3electionpb.ProclaimRequest;
import io.jangada.api.v3electionpb.ResignRequest;
import io.jangada.api.v3lockpb.LockRequest;
import io.jangada.api.v3lockpb.UnlockRequest;
import io.jangada.frontend.log.UserText;

import java.util.Base64;
import java.util.List;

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

    private final JsonArray keys = new JsonArray(1);
    private final JsonObject details = new JsonObject();
    private int keyCharacters;
    private int omittedKeys;

    private RequestSummary() {}

    public static RequestSummary of(Object request) {
        RequestSummary summary = new RequestSummary();
        summary.addKeyValueRequest(request);
        return summary;
    }

    private void addKeyValueRequest(Object request) {
        switch (request) {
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
            case WatchCreateRequest watch ->
                    addKey("watch", "", watch.getKey(), watch.getRangeEnd());
            case KeyListRequest list -> addKey("list", list.getPrefix());
            case KeyUsageRequest usage -> addKey("list", usage.getPrefix());
            case Struct page when page.containsFields("key") ->
                    addKey("list", "", base64(page, "key"), base64(page, "range_end"));
            case CompactionRequest compact ->
                    details.addProperty("compact_revision", compact.getRevision());
            default -> addLeaseOrLockRequest(request);
        }
    }

    private void addLeaseOrLockRequest(Object request) {
        switch (request) {
            case LeaseGrantRequest grant -> {
                addId("lease", grant.getID());
                details.addProperty("ttl", grant.getTTL());
            }
            case LeaseRevokeRequest revoke -> addId("lease", revoke.getID());
            case LeaseTimeToLiveRequest ttl -> addId("lease", ttl.getID());
            case LockRequest lock -> {
                addKey("lock", lock.getName());
                addId("lease", lock.getLease());
            }
            case UnlockRequest unlock -> addKey("delete", unlock.getKey());
            case CampaignRequest campaign -> {
                addKey("lock", campaign.getName());
                addId("lease", campaign.getLease());
            }
            case ProclaimRequest proclaim -> addKey("put", proclaim.getLeader().getKey());
            case ResignRequest resign -> addKey("delete", resign.getLeader().getKey());
            case LeaderRequest leader -> addKey("list", leader.getName());
            default -> addAuthRequest(request);
        }
    }

    private void addAuthRequest(Object request) {
        switch (request) {
            case AuthenticateRequest login -> addName("user", login.getName());
            case AuthUserAddRequest add -> addName("user", add.getName());
            case AuthUserGetRequest get -> addName("user", get.getName());
            case AuthUserDeleteRequest delete -> addName("user", delete.getName());
            case AuthUserChangePasswordRequest change -> addName("user", change.getName());
            case AuthUserGrantRoleRequest grant -> {
                addName("user", grant.getUser());
                addName("role", grant.getRole());
            }
            case AuthUserRevokeRoleRequest revoke -> {
                addName("user", revoke.getName());
                addName("role", revoke.getRole());
            }
            case AuthRoleAddRequest add -> addName("role", add.getName());
            case AuthRoleGetRequest get -> addName("role", get.getRole());
            case AuthRoleDeleteRequest delete -> addName("role", delete.getRole());
            case AuthRoleGrantPermissionRequest grant -> {
                addName("role", grant.getName());
                addName("permission", grant.getPerm().getPermType().name());
                addKey("grant", "", grant.getPerm().getKey(), grant.getPerm().getRangeEnd());
            }
            case AuthRoleRevokePermissionRequest revoke -> {
                addName("role", revoke.getRole());
                addKey("revoke", "", revoke.getKey(), revoke.getRangeEnd());
            }
            default -> addClusterRequest(request);
        }
    }

    private void addClusterRequest(Object request) {
        switch (request) {
            case MemberAddRequest add -> {
                addUrls(add.getPeerURLsList());
                details.addProperty("learner", add.getIsLearner());
            }
            case MemberUpdateRequest update -> {
                addId("member", update.getID());
                addUrls(update.getPeerURLsList());
            }
            case MemberRemoveRequest remove -> addId("member", remove.getID());
            case MemberPromoteRequest promote -> addId("member", promote.getID());
            case MemberReadmitRequest readmit -> addId("member", readmit.getID());
            case StandbyPromoteRequest promote ->
                    addName("mode", promote.getForce() ? "FORCED" : "PLANNED");
            case StandbyRejoinRequest rejoin -> addName("source", rejoin.getEndpoints());
            case StandbyFenceRequest fence -> {
                addName("action", fence.getAction().name());
                addId("fence", fence.getId());
            }
            case MoveLeaderRequest move -> addId("member", move.getTargetID());
            case AlarmRequest alarm -> {
                addName("action", alarm.getAction().name());
                addName("alarm", alarm.getAlarm().name());
                addId("member", alarm.getMemberID());
            }
            case DowngradeRequest downgrade -> {
                addName("action", downgrade.getAction().name());
                addName("version", downgrade.getVersion());
            }
            default -> {}
        }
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

    private void addKey(String op, ByteString key) {
        addKey(op, "", key, ByteString.EMPTY);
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

    /** The console's own calls have no message types. */
    private static ByteString base64(Struct request, String field) {
        String text =
                request.getFieldsOrDefault(field, Value.getDefaultInstance()).getStringValue();
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException _) {
            return ByteString.EMPTY;
        }
    }

    private void addName(String field, String name) {
        details.addProperty(field, AuditText.of(name));
    }

    /** Ids are hexadecimal, as the command line prints them. Zero means none. */
    private void addId(String field, long id) {
        if (id != 0) {
            details.addProperty(field, Long.toHexString(id));
        }
    }

    /** What precedes an at sign in a URL may be a password. */
    private void addUrls(List<String> urls) {
        JsonArray texts = new JsonArray();
        urls.stream()
                .limit(URLS_MAX)
                .forEach(url -> texts.add(AuditText.of(url.substring(url.lastIndexOf('@') + 1))));
        if (urls.size() > URLS_MAX) {
            texts.add(AuditText.TRUNCATED);
        }
        details.add("peer_urls", texts);
    }

    /** Adds the ids that the member has chosen. */
    void addResponse(Object response) {
        switch (response) {
            case LeaseGrantResponse granted -> addId("lease", granted.getID());
            case MemberAddResponse added -> addId("member", added.getMember().getID());
            default -> {}
        }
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
