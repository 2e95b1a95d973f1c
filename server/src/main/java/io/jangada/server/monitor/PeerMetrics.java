package io.jangada.server.monitor;

import io.jangada.raft.ServerId;
import io.jangada.server.metrics.DurationHistogram;
import io.jangada.server.metrics.PrometheusWriter;
import io.jangada.transport.GrpcTransport;
import io.jangada.transport.Traffic;

import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.ToLongFunction;

/** Exports the traffic, round-trip time and connection state of each peer. */
public final class PeerMetrics {
    private static final String PREFIX = "etcd_network_peer_";

    private final ServerId self;
    private final GrpcTransport transport;
    private final HeartbeatMonitor heartbeats;

    /** Written by the threads of the transport. */
    private final ConcurrentSkipListMap<ServerId, DurationHistogram> roundTrips =
            new ConcurrentSkipListMap<>();

    public PeerMetrics(ServerId self, GrpcTransport transport, HeartbeatMonitor heartbeats) {
        this.self = self;
        this.transport = transport;
        this.heartbeats = heartbeats;
        transport.setRoundTripListener((peer, nanos) ->
                roundTrips
                        .computeIfAbsent(peer, _ -> DurationHistogram.exponential(0.0001, 16))
                        .record(nanos));
    }

    /** Returns the bytes in the send queues of all peers. */
    public long queuedBytes() {
        return transport.traffic().stream()
                .map(Traffic::peer)
                .mapToLong(transport::waitingBytes)
                .sum();
    }

    public void write(PrometheusWriter out) {
        List<Traffic> traffic = transport.traffic();
        roundTrips.keySet().retainAll(traffic.stream().map(Traffic::peer).toList());
        out.counter(
                "etcd_server_heartbeat_send_failures_total",
                "The total number of leader heartbeat send failures (likely overloaded from slow"
                        + " disk).",
                heartbeats.lateHeartbeats());
        write(
                "sent_bytes_total",
                "The total number of bytes sent to peers.",
                "To",
                traffic,
                Traffic::sentBytes,
                out);
        write(
                "received_bytes_total",
                "The total number of bytes received from peers.",
                "From",
                traffic,
                Traffic::receivedBytes,
                out);
        write(
                "sent_failures_total",
                "The total number of send failures from peers.",
                "To",
                traffic,
                Traffic::droppedFrames,
                out);
        String name = PREFIX + "round_trip_time_seconds";
        out.beginHistogram(name, "Round-Trip-Time histogram between peers");
        roundTrips.forEach((peer, latency) ->
                out.histogramSamples(
                        name, PrometheusWriter.labels("To", peer.toString()), latency));
        writeActivePeers(traffic, out);
    }

    private static void write(
            String name,
            String help,
            String label,
            List<Traffic> traffic,
            ToLongFunction<Traffic> count,
            PrometheusWriter out) {
        out.beginCounter(PREFIX + name, help);
        for (Traffic each : traffic) {
            out.sample(
                    PREFIX + name,
                    PrometheusWriter.labels(label, each.peer().toString()),
                    count.applyAsLong(each));
        }
    }

    private void writeActivePeers(List<Traffic> traffic, PrometheusWriter out) {
        String name = "etcd_network_active_peers";
        out.beginGauge(name, "The current number of active peer connections.");
        for (Traffic each : traffic) {
            out.sample(
                    name,
                    PrometheusWriter.labels(
                            "Local", self.toString(), "Remote", each.peer().toString()),
                    each.isConnectedSince(System.nanoTime()) ? 1 : 0);
        }
    }
}
