package io.jangada.e2e.routes;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;

/**
 * Derives requests from the descriptor of their type. Fields get plausible values by their names,
 * so that most requests pass validation. IDs stay unset, so that none removes a member or a lease.
 */
final class RequestGenerator {
    /** The lease that keys, locks and elections use. The test grants it. */
    static final long LEASE = 7;

    /** Requests read the keys with this prefix. The test writes them. */
    static final String STORED_PREFIX = "stored/";

    /** All keys and names that requests write or delete start with this. */
    private static final String SCRATCH = "z";

    /** The default of {@code --max-request-bytes}, less room for the other fields. */
    private static final int FIELD_BYTES_MAX = (1536 - 1) << 10;

    /** What a member still reads and parses, less the same room. JSON may be twice as long. */
    private static final int MESSAGE_BYTES_MAX = (2048 - 1) << 10;

    private static final int TXN_OPERATIONS_MAX = 128;
    private static final int TTL_SECONDS = 2;

    /** How much a request reads, if it reads keys. */
    enum Reads {
        LITTLE,
        ONE_STORED_KEY,
        ALL_STORED_KEYS
    }

    private final RequestEncoding encoding;
    private final int elementsMax;
    private final int wireBytesMax;
    private final ByteString longestBytes;
    private final ByteString longestString;
    private final ByteString longestUnknown;

    RequestGenerator(RequestEncoding encoding, int elementsMax) {
        this.encoding = encoding;
        this.elementsMax = elementsMax - 32; // The other fields count too.
        wireBytesMax = MESSAGE_BYTES_MAX * (encoding == RequestEncoding.JSON ? 2 : 1);
        longestBytes = encoding.text(letters(FIELD_BYTES_MAX), true);
        longestString = encoding.text(letters(FIELD_BYTES_MAX), false);
        longestUnknown = encoding.text(letters(MESSAGE_BYTES_MAX), true);
    }

    /** Returns text that the store cannot compress. */
    static ByteString letters(int length) {
        StringBuilder text = new StringBuilder(SCRATCH);
        new Random(length).ints(length - 1, 'a', 'z').forEach(text::appendCodePoint);
        return ByteString.copyFromUtf8(text.toString());
    }

    ByteString ordinary(Descriptor type, Reads reads) {
        return encoding.message(ordinaryFields(type, reads, null));
    }

    /**
     * Returns a request for each text field at any depth, and last for an unknown field, which that
     * field fills.
     */
    List<ByteString> largest(Descriptor type) {
        List<ByteString> requests =
                vary(
                        List.of(type),
                        field ->
                                switch (field.getType()) {
                                    case BYTES -> List.of(encoding.field(field, longestBytes, 1));
                                    case STRING -> List.of(encoding.field(field, longestString, 1));
                                    default -> List.of();
                                });
        if (requests.isEmpty() || keepsUnknownFields()) {
            requests.add(with(type, null, encoding.unknownField(longestUnknown, 1)));
        }
        return requests;
    }

    /**
     * Returns requests for each repeated field and for an unknown one: with the most elements that
     * a member parses, and with the most that fit into a request.
     */
    List<ByteString> mostElements(Descriptor type) {
        List<ByteString> requests =
                vary(List.of(type), field -> field.isRepeated() ? longLists(field) : List.of());
        ByteString empty = encoding.message(List.of());
        List<ByteString> unknown = longLists(count -> encoding.unknownField(empty, count));
        boolean both = keepsUnknownFields() || !requests.isEmpty();
        unknown.subList(0, both ? 2 : 1).forEach(list -> requests.add(with(type, null, list)));
        return requests;
    }

    /**
     * The JSON parser skips them in the same way for every route, so not every route needs the
     * longest.
     */
    private boolean keepsUnknownFields() {
        return encoding == RequestEncoding.PROTOBUF;
    }

    private List<ByteString> longLists(FieldDescriptor field) {
        ByteString shortest =
                switch (field.getType()) {
                    case MESSAGE -> encoding.message(List.of());
                    case BYTES, STRING -> text(field, "");
                    default -> encoding.number(0);
                };
        List<ByteString> lists =
                new ArrayList<>(longLists(count -> encoding.field(field, shortest, count)));
        ordinaryValue(field, Reads.LITTLE)
                .ifPresent(valid -> lists.add(encoding.field(field, valid, TXN_OPERATIONS_MAX)));
        return lists;
    }

    private List<ByteString> longLists(Function<Integer, ByteString> listOf) {
        int elementBytes = listOf.apply(2).size() - listOf.apply(1).size();
        return List.of(listOf.apply(elementsMax), listOf.apply(wireBytesMax / elementBytes));
    }

    /** Returns messages of the last type in {@code path}, each with one variant of one field. */
    private List<ByteString> vary(
            List<Descriptor> path, Function<FieldDescriptor, List<ByteString>> variants) {
        Descriptor type = path.getLast();
        List<ByteString> messages = new ArrayList<>();
        Set<Descriptor> visited = new HashSet<>(path);
        for (FieldDescriptor field : type.getFields()) {
            variants.apply(field).forEach(variant -> messages.add(with(type, field, variant)));
            if (field.getType() == FieldDescriptor.Type.MESSAGE
                    && visited.add(field.getMessageType())) {
                List<Descriptor> deeper = new ArrayList<>(path);
                deeper.add(field.getMessageType());
                for (ByteString nested : vary(deeper, variants)) {
                    messages.add(with(type, field, encoding.field(field, nested, 1)));
                }
            }
        }
        return messages;
    }

    private ByteString with(Descriptor type, @Nullable FieldDescriptor replaced, ByteString field) {
        List<ByteString> fields = ordinaryFields(type, Reads.LITTLE, replaced);
        fields.add(field);
        return encoding.message(fields);
    }

    private List<ByteString> ordinaryFields(
            Descriptor type, Reads reads, @Nullable FieldDescriptor omitted) {
        List<ByteString> fields = new ArrayList<>();
        for (FieldDescriptor field : type.getFields()) {
            var oneof = field.getContainingOneof();
            List<FieldDescriptor> alternatives = oneof == null ? List.of(field) : oneof.getFields();
            if (field.equals(alternatives.getFirst())
                    && (omitted == null || !alternatives.contains(omitted))) {
                ordinaryValue(field, reads)
                        .ifPresent(value -> fields.add(encoding.field(field, value, 1)));
            }
        }
        return fields;
    }

    private Optional<ByteString> ordinaryValue(FieldDescriptor field, Reads wanted) {
        boolean isRead = field.getContainingType().getName().matches("(Range|WatchCreate)Request");
        Reads reads = isRead ? wanted : Reads.LITTLE;
        return Optional.ofNullable(
                switch (field.getName()) {
                    case "key" -> text(field, reads == Reads.LITTLE ? SCRATCH : STORED_PREFIX + 0);
                    case "range_end" ->
                            reads == Reads.ALL_STORED_KEYS
                                    ? text(field, STORED_PREFIX + "~")
                                    : null;
                    case "start_revision" -> reads == Reads.LITTLE ? null : encoding.number(1);
                    case "lease" -> encoding.number(LEASE);
                    case "TTL" -> encoding.number(TTL_SECONDS);
                    case "prev_kv" -> encoding.trueValue();
                    case "service", "hashedPassword" -> null;
                    default ->
                            switch (field.getType()) {
                                case MESSAGE -> ordinary(field.getMessageType(), wanted);
                                case BYTES, STRING -> text(field, SCRATCH);
                                default -> null;
                            };
                });
    }

    private ByteString text(FieldDescriptor field, String text) {
        return encoding.text(
                ByteString.copyFromUtf8(text), field.getType() == FieldDescriptor.Type.BYTES);
    }
}
