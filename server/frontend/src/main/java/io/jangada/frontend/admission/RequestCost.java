package io.jangada.frontend.admission;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.RequestOp;
import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.frontend.memory.CallMemory;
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

    /**
     * An operation, another nested message or an unknown field, with what the store makes of it.
     */
    static final int ELEMENT_BYTES = 384;

    /** The longest request without elements that its call's slot covers. */
    public static final int INCLUDED_LENGTH_MAX = (int) CallMemory.INCLUDED_BYTES / COPIES;

    /** The heap's headroom holds elements of this fraction of the account. */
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

    /** Returns the elements that one request may have if the account is full, but has no loan. */
    public static long elementsGuaranteed(long accountBytes) {
        return elementsMax(accountBytes) / ACCOUNT_DIVISOR;
    }

    /**
     * Returns how many of the elements that a call has just reserved may be parsed. The account
     * grants one large request at a time whatever is free, so the reservation alone does not tell.
     * The elements get what was free, and what the account's loan leaves of the headroom.
     */
    public static long elementsAffordable(CallMemory call, long reservedElements) {
        MemoryAccount account = call.client().account();
        long guaranteed = elementsGuaranteed(account.totalBytes());
        // A loan is at most half of the headroom.
        long inHeadroom =
                Math.max(guaranteed / 2, guaranteed - account.loanBytes() / ELEMENT_BYTES);
        if (reservedElements <= inHeadroom) {
            return inHeadroom; // An ordinary request takes no lock.
        }
        long coveredBytes = Math.max(0, call.requestBytes() - account.overdraftBytes());
        return inHeadroom + coveredBytes / ELEMENT_BYTES;
    }

    /**
     * Returns whether each value of a field counts. The request in an operation is part of that.
     */
    public static boolean isElement(FieldDescriptor field) {
        return field.isRepeated()
                || (field.getType() == FieldDescriptor.Type.MESSAGE
                        && !field.getContainingType().equals(RequestOp.getDescriptor()));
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
     * Counts the {@linkplain #isElement elements} and the unknown fields. Counting ends above
     * {@code elementsMax}, and at malformed input, where the parser also stops.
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
                elements += isElement(field) ? 1 : 0;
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
