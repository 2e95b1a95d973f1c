package io.jangada.sim.internal.cluster;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.StateMachine;
import io.jangada.node.TimedStateMachine;
import io.jangada.node.Timers;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/**
 * A wrapper of a state machine that may be timed. A member gets it through {@link #expose}, so that
 * no wrapper needs a timed subclass for each kind of machine.
 */
public interface TimerForwarder<R> extends StateMachine<R> {
    /** Returns null unless the machine inside is timed. */
    @Nullable Timers timers();

    void onTimer(long index, long id);

    /** Returns {@code machine} as a {@link TimedStateMachine} if it forwards timers. */
    @SuppressWarnings("unchecked") // The proxy has the machine's methods.
    static <R> StateMachine<R> expose(StateMachine<R> machine) {
        if (!(machine instanceof TimerForwarder<R> wrapper) || wrapper.timers() == null) {
            return machine;
        }
        InvocationHandler handler =
                (proxy, method, arguments) -> {
                    Method own =
                            method.getDeclaringClass() == TimedStateMachine.class
                                    ? TimerForwarder.class.getMethod(
                                            method.getName(), method.getParameterTypes())
                                    : method;
                    try {
                        return own.invoke(wrapper, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                };
        Class<?> kind =
                machine instanceof DurableStateMachine
                        ? DurableStateMachine.class
                        : StateMachine.class;
        Class<?>[] types = {TimedStateMachine.class, kind};
        return (StateMachine<R>) Proxy.newProxyInstance(kind.getClassLoader(), types, handler);
    }
}
