package io.jangada.server.etcd.rpc;

import com.google.protobuf.MessageLite;

import io.jangada.api.internal.SessionMetadata.Failure;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.CallObserver;
import io.jangada.node.session.RequestId;
import io.jangada.server.etcd.rpc.MethodRules.Trait;

/**
 * Turns a call's session headers into a {@link SessionRequest}, under which {@link RequestExecutor}
 * proposes the call's command. A call that proposes no command ignores it.
 */
final class SessionCheck {
    private SessionCheck() {}

    /** Throws the call's status if its headers are malformed, or its method cannot honour them. */
    static void check(CallContext call, MethodRules rules) {
        boolean isCheck = rules.is(Trait.SESSION_CHECK);
        if (!isCheck && !SessionHeaderParser.arePresent(call.headers())) {
            return;
        }
        RequestId id = SessionHeaderParser.parse(call.headers(), isCheck);
        if (rules.is(Trait.CHANGES_CLUSTER) || rules.is(Trait.LOCK)) {
            throw Failure.UNSUPPORTED_CALL
                    .status("send " + rules.name() + " without the session headers")
                    .asRuntimeException();
        }
        if (rules.isUnary()) {
            call.observe(
                    new CallObserver() {
                        @Override
                        public void onRequest(Object request) {
                            call.attach(SessionRequest.of(id, rules.name(), (MessageLite) request));
                        }
                    });
        }
    }
}
