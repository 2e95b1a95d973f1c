package io.jangada.embedded;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.StateMachine;
import io.jangada.node.session.ResultCodec;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.function.Consumer;

/** A counter that names each call to a hook first, which may block, throw or interrupt. */
class HookedMachine implements StateMachine<Long> {
    final FileCounter counter;
    final Consumer<String> hook;

    HookedMachine(Path file, Consumer<String> hook) {
        this.counter = new FileCounter(file);
        this.hook = hook;
    }

    @Override
    public Long apply(long index, Bytes command) {
        hook.accept("apply");
        return counter.apply(index, command);
    }

    @Override
    public void applied(long index) {
        hook.accept("applied");
    }

    @Override
    public boolean maintain() {
        hook.accept("maintain");
        return false;
    }

    @Override
    public ResultCodec<Long> resultCodec() {
        return new ResultCodec<>() {
            @Override
            public Bytes encode(Long result) {
                hook.accept("codec");
                return Counter.add(result);
            }

            @Override
            public Long decode(Bytes bytes) {
                return Long.valueOf(bytes.text());
            }
        };
    }

    @Override
    public Image snapshot() {
        hook.accept("snapshot");
        Image image = counter.snapshot();
        return new Image() {
            @Override
            public @Nullable Bytes next() {
                hook.accept("Image.next");
                return image.next();
            }

            @Override
            public void close() {
                hook.accept("Image.close");
            }
        };
    }

    @Override
    public Loader restorer() {
        hook.accept("restorer");
        Loader loader = counter.restorer();
        return new Loader() {
            @Override
            public void take(Bytes piece) {
                hook.accept("Loader.take");
                loader.take(piece);
            }

            @Override
            public void end() {
                hook.accept("Loader.end");
                loader.end();
            }
        };
    }

    static final class Durable extends HookedMachine implements DurableStateMachine<Long> {
        Durable(Path file, Consumer<String> hook) {
            super(file, hook);
        }

        @Override
        public Position open() {
            hook.accept("open");
            return counter.open();
        }

        @Override
        public void commit(Position position) {
            hook.accept("commit");
            counter.commit(position);
        }

        @Override
        public void flush() {
            hook.accept("flush");
            counter.flush();
        }

        @Override
        public long durableIndex() {
            return counter.durableIndex();
        }
    }
}
