package io.jangada.frontend.admission;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.frontend.memory.HeapCost;
import io.jangada.frontend.memory.MemoryAccount;

import java.io.IOException;

/**
 * Tells what a request will take of the heap, before it is parsed. Its length does not: an element
 * of two bytes becomes several objects.
 */
public final class RequestCost {
    /** The parsed request, the store's command and the log entry. */
    private static final int COPIES = 3;

    /** A nested message or an unknown field, with what the store makes of it. */
    static final int ELEMENT_BYTES = 384;

    /** The heap has room for elements of this fraction of the account even if that is full. */
    private static final int ACCOUNT_DIVISOR = 3;

    /** Deeper than any parser goes, which then reports the request. */
    private static final int DEPTH_MAX = 512;

    private RequestCost() {}

    /**
     * @param messageBytes the length in protobuf's encoding
     */
    public static long of(long messageBytes, long elements) {
        return COPIES * HeapCost.ofArray(messageBytes) + ELEMENT_BYTES * elements;
    }

    /** Returns the most elements that one request may have on a member with this account. */
    public static long elementsMax(long accountBytes) {
        return accountBytes / ELEMENT_BYTES;
    }

    /** Returns the elements that one request may have however full the account is. */
    public static long elementsGuaranteed(long accountBytes) {
        return elementsMax(accountBytes) / ACCOUNT_DIVISOR;
    }

    /**
     * Returns how many of the elements that a request has just reserved may be parsed. The account
     * grants one large request at a time whatever is free, so the reservation alone does not tell.
     */
    public static long elementsAffordable(MemoryAccount account, long reservedElements) {
        long guaranteed = elementsGuaranteed(account.totalBytes());
        if (reservedElements <= guaranteed) {
            return guaranteed; // An ordinary request takes no lock.
        }
        long uncovered = Math.ceilDiv(account.overdraftBytes(), ELEMENT_BYTES);
        return Math.max(guaranteed, reservedElements - uncovered);
    }

    /** Returns the error for a request with more than {@link #elementsMax} elements. */
    public static StatusRuntimeException tooManyElements(Descriptor type, long elementsMax) {
        return type.equals(TxnRequest.getDescriptor())
                ? RequestErrors.TOO_MANY_OPERATIONS
                : Status.INVALID_ARGUMENT
                        .withDescription("the request has more than " + elementsMax + " elements")
                        .asRuntimeException();
    }

    /**
     * Counts nested messages, the values of repeated fields, and unknown fields. Counting ends
     * above {@code elementsMax}, and at malformed input, where the parser also stops.
     */
    public static long countElements(CodedInputStream in, Descriptor type, long elementsMax) {
        ElementCounter counter = new ElementCounter(in, elementsMax);
        try {
            counter.countMessage(type, 0);
        } catch (IOException _) {
            // The parser names the fault.
        }
        return counter.elements;
    }

    private static final class ElementCounter {
        private final CodedInputStream in;
        private final long elementsMax;
        long elements;

        ElementCounter(CodedInputStream in, long elementsMax) {
            this.in = in;
            this.elementsMax = elementsMax;
        }

        void countMessage(Descriptor type, int depth) throws IOException {
            int openGroups = 0;
            while (elements <= elementsMax && !in.isAtEnd()) {
                int tag = in.readTag();
                int wireType = WireFormat.getTagWireType(tag);
                FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
                if (wireType == WireFormat.WIRETYPE_START_GROUP) {
                    openGroups++;
                    elements++;
                } else if (wireType == WireFormat.WIRETYPE_END_GROUP) {
                    openGroups--;
                } else if (field == null || openGroups > 0) {
                    elements++;
                    in.skipField(tag);
                } else {
                    countField(field, tag, depth);
                }
            }
        }

        private void countField(FieldDescriptor field, int tag, int depth) throws IOException {
            int wireType = WireFormat.getTagWireType(tag);
            boolean delimited = wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (delimited && field.getType() == FieldDescriptor.Type.MESSAGE && depth < DEPTH_MAX) {
                elements++;
                int outer = in.pushLimit(in.readRawVarint32());
                countMessage(field.getMessageType(), depth + 1);
                in.popLimit(outer);
            } else if (delimited && field.isPackable()) {
                int length = in.readRawVarint32();
                elements += Math.max(0, length);
                in.skipRawBytes(length);
            } else {
                // The parser keeps a field of the wrong wire type as an unknown one.
                boolean unknown = wireType != field.getLiteType().getWireType();
                elements += unknown || field.isRepeated() ? 1 : 0;
                in.skipField(tag);
            }
        }
    }
}
