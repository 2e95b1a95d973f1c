package io.jangada.server.etcd.activity;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.frontend.call.CallObserver;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.call.ServiceMethod;

import java.util.List;

/** Passes the requests and responses of one call to the {@link ActivitySampler}. */
public final class CallActivity implements CallObserver {
    private final ActivitySampler sampler;
    private final ServiceCall call;

    /** A stream outlives its token. */
    private final String user;

    /** What the responses count for. Any thread may send them. */
    private volatile List<ByteString> prefixes = List.of();

    private CallActivity(ActivitySampler sampler, ServiceCall call) {
        this.sampler = sampler;
        this.call = call;
        this.user = call.caller().name();
    }

    /** Counts a call whose caller is known. A stream may still be open when sampling starts. */
    public static void count(ActivitySampler sampler, ServiceCall call) {
        ActivityWindow window = sampler.current();
        ServiceMethod method = call.method();
        if (window == null && method.hasSingleRequest() && method.hasSingleResponse()) {
            return;
        }
        CallActivity activity = new CallActivity(sampler, call);
        if (window != null && method.hasSingleRequest()) {
            window.addClient(activity.client(), 1, 0);
        }
        call.observe(activity);
    }

    private ClientName client() {
        return ClientName.of(call, user);
    }

    @Override
    public void onRequest(Object request) {
        ActivityWindow window = sampler.current();
        if (window == null) {
            return;
        }
        boolean isOnlyRequest = call.method().hasSingleRequest();
        List<ByteString> named = KeyPrefixes.of(request);
        int bytes = CallObserver.bytesOf(request);
        window.addClient(client(), isOnlyRequest ? 0 : 1, bytes);
        window.addPrefixes(named, 1, bytes);
        if (isOnlyRequest) {
            prefixes = named;
        }
    }

    @Override
    public void onResponse(Object response) {
        ActivityWindow window = sampler.current();
        // A watch stream counts its events itself, because only it knows their watchers.
        if (window != null
                && !WatchGrpc.SERVICE_NAME.equals(call.method().descriptor().getServiceName())) {
            int bytes = CallObserver.bytesOf(response);
            window.addClient(client(), 0, bytes);
            window.addPrefixes(prefixes, 0, bytes);
        }
    }
}
