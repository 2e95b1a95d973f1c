package io.jangada.server.console;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.frontend.call.CallContext;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Page;
import io.jangada.kv.Range;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.store.Pin;
import io.jangada.kv.store.Store;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.state.EtcdError;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Lists one page of the keys in a range, with the permission check of a serializable Range call.
 * Only the page of release 0.5 calls this, which may still be open in a browser after an upgrade.
 *
 * <p>A request has {@code key} and {@code range_end}, as in the API. With {@code folders_after},
 * keys that are equal up to the first slash after that many bytes become one folder.
 */
record KeyPager(RequestExecutor executor) {
    static final int PAGE_ENTRIES_MAX = 50;

    /** A page ends with the key that reaches this size. */
    static final int PAGE_KEY_BYTES_MAX = 64 << 10;

    private static final int NO_FOLDERS = Integer.MAX_VALUE;

    /**
     * @param next the key at which the next page starts; null on the last page
     */
    record KeyPage(long revision, List<Entry> entries, @Nullable String next) {}

    /** A key, or a folder. A folder has only a name, which ends with a slash. */
    record Entry(String key, boolean folder, long version, long modRevision, long lease) {}

    void read(Struct request, StreamObserver<Struct> out) {
        KeyRange keyRange;
        try {
            keyRange = new KeyRange(key(request, "key"), key(request, "range_end"));
        } catch (IllegalArgumentException _) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("key and range_end must be base64, and not empty")
                    .asRuntimeException();
        }
        Value folders = request.getFieldsMap().get("folders_after");
        int foldersAfter =
                folders == null ? NO_FOLDERS : Math.max(0, (int) folders.getNumberValue());
        CallContext call = CallContext.current();
        Caller caller = call.caller();
        executor.startRead(
                call,
                /* cheap= */ false,
                out,
                () -> ConsoleJson.toStruct(page(caller, keyRange, foldersAfter)));
    }

    private static Key key(Struct request, String field) {
        String text =
                request.getFieldsOrDefault(field, Value.getDefaultInstance()).getStringValue();
        if (text.isEmpty()) {
            throw new IllegalArgumentException(field + " is missing");
        }
        return Base64Keys.decode(text);
    }

    private KeyPage page(Caller caller, KeyRange keyRange, int foldersAfter) {
        Store store = executor.replica().store();
        EtcdError.throwIfRefused(
                executor.guard().checkOperation(caller, Range.of(keyRange), store));
        try (Pin pin = store.pin()) {
            return page(pin, keyRange, foldersAfter);
        }
    }

    private static KeyPage page(Pin pin, KeyRange keyRange, int foldersAfter) {
        List<Entry> entries = new ArrayList<>();
        long keyBytes = 0;
        Key from = keyRange.key();
        while (from != null) {
            Page found = pin.page(new KeyRange(from, keyRange.end()), 1, Long.MAX_VALUE, true);
            if (found.kvs().isEmpty()) {
                break;
            }
            if (entries.size() == PAGE_ENTRIES_MAX || keyBytes >= PAGE_KEY_BYTES_MAX) {
                return new KeyPage(pin.revision(), entries, Base64Keys.encode(from));
            }
            KeyValue pair = found.kvs().getFirst();
            Key folder = folderOf(pair.key(), foldersAfter);
            keyBytes += (folder == null ? pair.key() : folder).size();
            if (folder == null) {
                String key = Base64Keys.encode(pair.key());
                entries.add(
                        new Entry(key, false, pair.version(), pair.modRevision(), pair.lease()));
                from = found.next();
            } else {
                entries.add(new Entry(Base64Keys.encode(folder), true, 0, 0, 0));
                from = KeyRange.prefix(folder).end();
            }
        }
        return new KeyPage(pin.revision(), entries, null);
    }

    /** Returns the key up to its first slash from {@code start} on, or null if it has none. */
    private static @Nullable Key folderOf(Key key, int start) {
        for (int i = start; i < key.size(); i++) {
            if (key.at(i) == '/') {
                return Key.copyOf(key.buffer().slice(0, i + 1));
            }
        }
        return null;
    }
}
