package io.jangada.server.fuzz;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;

import java.util.List;
import java.util.Random;

/** Generates random protobuf messages of any type, mostly with boundary values. */
final class RandomMessageGenerator {
    private static final int DEPTH_MAX = 24;
    private static final int REPEATED_MAX = 300;
    private static final int BYTES_MAX = 20_000;

    private static final long[] NUMBERS = {
        0, 1, 2, 3, -1, 60, 1000, Integer.MAX_VALUE, Long.MAX_VALUE, Long.MIN_VALUE
    };

    private static final List<String> TEXTS =
            List.of("", "a", "b", "root", "\0", "\uFFFF", "http://127.0.0.1:1", "x=y,", "%s", "/");

    private final Random random;

    RandomMessageGenerator(Random random) {
        this.random = random;
    }

    Message generate(Descriptor type) {
        return generate(type, 0);
    }

    private Message generate(Descriptor type, int depth) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            boolean nested = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
            if (random.nextInt(3) == 0 || (nested && depth > DEPTH_MAX)) {
                continue;
            }
            if (!field.isRepeated()) {
                message.setField(field, value(field, depth));
                continue;
            }
            boolean many = depth == 0 && random.nextInt(20) == 0;
            for (int i = random.nextInt(many ? REPEATED_MAX : 3); i > 0; i--) {
                message.addRepeatedField(field, value(field, depth));
            }
        }
        return message.build();
    }

    private Object value(FieldDescriptor field, int depth) {
        return switch (field.getJavaType()) {
            case INT -> (int) number();
            case LONG -> number();
            case FLOAT -> random.nextFloat();
            case DOUBLE -> random.nextDouble();
            case BOOLEAN -> random.nextBoolean();
            case STRING -> text();
            case BYTE_STRING -> ByteString.copyFromUtf8(text());
            case ENUM -> constant(field.getEnumType());
            case MESSAGE -> generate(field.getMessageType(), depth + 1);
        };
    }

    private long number() {
        return random.nextInt(8) == 0 ? random.nextLong() : NUMBERS[random.nextInt(NUMBERS.length)];
    }

    private String text() {
        return random.nextInt(50) == 0
                ? "x".repeat(random.nextInt(BYTES_MAX))
                : TEXTS.get(random.nextInt(TEXTS.size()));
    }

    /** Also returns a number that the enum does not define. */
    private Object constant(EnumDescriptor type) {
        int count = type.getValues().size();
        return type.findValueByNumberCreatingIfUnknown(random.nextInt(count + 1));
    }
}
