package io.jangada.sim.world;

import io.jangada.client.retry.Failure;
import io.jangada.node.Config;
import io.jangada.node.Frame;
import io.jangada.node.Member;
import io.jangada.node.Outcome;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.StateMachine;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Opening;
import io.jangada.raft.Bytes;
import io.jangada.raft.HardState;
import io.jangada.raft.Input;
import io.jangada.raft.Members;
import io.jangada.raft.Output;
import io.jangada.raft.Raft;
import io.jangada.raft.RepairInput;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.chance.KeyedRandom;
import io.jangada.sim.check.InvariantOracle;
import io.jangada.sim.check.Violation;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One deterministic simulation of a cluster: a phase with faults, then a phase without, in which
 * the cluster must heal. Not thread-safe; one object serves one run.
 *
 * <p>Its members are those of {@link Member#assemble}. They have a {@link BootGuard}, and allow
 * {@link io.jangada.node.ClusterVersion#LATEST}.
 *
 * @param <R> the result type of the state machine
 */
public final class World<R> {
    /**
     * The result of a run.
     *
     * @param violation the first violation, or null if the run passed
     * @param events the number of simulated events
     * @param nanos the virtual time at the end, in nanoseconds
     * @param checks the number of invariant checks
     * @param leaders the number of leaders elected
     * @param acknowledged the number of acknowledged writes
     * @param trace a hash of the order and the times of events; the same code and seed give the
     *     same hash
     */
    public record Run(
            long seed,
            @Nullable Violation violation,
            long events,
            long nanos,
            long checks,
            long leaders,
            long acknowledged,
            long trace,
            Coverage coverage) {}

    /** The slowest clock rate at which lease reads are safe. */
    public static final double LEASE_RATE_MIN = 0.95;

    /** The fastest clock rate at which lease reads are safe. */
    public static final double LEASE_RATE_MAX = 1.05;

    /** The coverage counter of a run whose history check reached no verdict. */
    public static final String UNDECIDED = "history undecided";

    /** The longest allowed time from a disk failure until the member stops. */
    private static final long STOP_DEADLINE_NANOS = 100_000_000;

    private static final long CALL_LATENCY_MIN_NANOS = 100_000;
    private static final long CALL_LATENCY_MAX_NANOS = 2_000_000;

    private final long seed;
    private final Setup setup;
    private final List<Trouble> faults;
    private final Workload<R> workload;
    private final EventQueue eventQueue = new EventQueue();
    private final Coverage coverage = new Coverage();
    private final InvariantOracle oracle;
    private final SimNetwork network;
    private final CodecRoundTrip codec;
    private final StartupCheck startups;
    private final HandshakeSimulation handshakes;
    private final BitRotInjector bitRot;
    private final Members members;
    private final List<SimHost<R>> hosts = new ArrayList<>();
    private final StateCoverage stateCoverage;
    private final Choice callRandom;
    private final CrashRecoveryCheck recoveryCheck;
    private final HealingPhase<R> healing;
    private final FaultInjector<R> faultInjector = new FaultInjector<>(this);
    private long traceHash;
    private long leaders;
    private long reads;

    /** Whether all clocks stay accurate enough for lease reads. */
    private final boolean leaseReadsSafe;

    private @Nullable Consumer<String> traceSink;
    private Witness witness = Witness.NONE;
    private final Features<R> features = new Features<>(this);
    private final List<Extension> extensions = new ArrayList<>();
    private @Nullable ServerId preferred;
    private boolean clientsUseLeases = true;

    /** The members' limit on a command, or 0 for what fits into one log entry. */
    private int commandBytesMax;

    /**
     * Creates a simulation that has not run yet.
     *
     * @param faults the faults to inject, in order of time
     */
    public World(long seed, Setup setup, List<Trouble> faults, Workload<R> workload) {
        this.seed = seed;
        this.setup = setup;
        this.faults = List.copyOf(faults);
        this.leaseReadsSafe = faults.stream().allMatch(World::keepsLeasesSafe);
        this.workload = workload;
        List<ServerId> ids = new ArrayList<>();
        for (int i = 0; i < setup.members(); i++) {
            ids.add(new ServerId(i + 1));
        }
        this.members = Members.of(ids.subList(0, setup.voters()).toArray(ServerId[]::new));
        this.oracle = new InvariantOracle(ids, members);
        this.stateCoverage = new StateCoverage(setup.members(), coverage);
        this.network = new SimNetwork(seed, setup, eventQueue, coverage, this::onArrival);
        this.codec = new CodecRoundTrip(seed, oracle);
        this.startups = new StartupCheck(oracle, coverage);
        this.handshakes = new HandshakeSimulation(this, members);
        this.callRandom = KeyedRandom.of(seed, "calls", 0);
        this.recoveryCheck =
                new CrashRecoveryCheck(
                        this, KeyedRandom.of(seed, "endurance", 0), setup.troubled());
        this.bitRot = new BitRotInjector(KeyedRandom.of(seed, "damage", 0), coverage);
        for (int i = 0; i < setup.members(); i++) {
            hosts.add(new SimHost<>(this, i, seed));
        }
        this.healing = new HealingPhase<>(this, KeyedRandom.of(seed, "healing", 0));
    }

    private static boolean keepsLeasesSafe(Trouble fault) {
        return switch (fault) {
            case Trouble.Leap ignored -> false;
            case Trouble.Drift(var at, var member, double rate) ->
                    rate >= LEASE_RATE_MIN && rate <= LEASE_RATE_MAX;
            default -> true;
        };
    }

    /** Passes one line to {@code reader} for each event of the run. Returns this object. */
    public World<R> withTrace(Consumer<String> reader) {
        traceSink = reader;
        return this;
    }

    /**
     * @deprecated Use {@link #withTrace}.
     */
    @Deprecated
    public World<R> telling(Consumer<String> reader) {
        return withTrace(reader);
    }

    /**
     * Reports the inputs and outputs of every member's core to {@code other}. Returns this object.
     */
    public World<R> withWitness(Witness other) {
        witness = other;
        return this;
    }

    /**
     * @deprecated Use {@link #withWitness}.
     */
    @Deprecated
    public World<R> witnessed(Witness other) {
        return withWitness(other);
    }

    /**
     * Upgrades the members one by one during the fault phase, from a release that supports only
     * {@link io.jangada.node.ClusterVersion#INITIAL} to one that lets the cluster version rise.
     * Some go back to the old release meanwhile. Returns this object.
     */
    public World<R> withRollingUpgrade() {
        features.variants.add(Variant.ROLLING_UPGRADE);
        return this;
    }

    /**
     * Lets every member allow {@link io.jangada.node.ClusterVersion#LATEST} from its start, so that
     * the version rises soon after the first election. That is the default, and {@link
     * #withRollingUpgrade} overrides it. Returns this object.
     */
    public World<R> withLatestClusterVersion() {
        features.latestVersion = true;
        return this;
    }

    /**
     * Lets members propose commands of up to {@code bytes}. See {@link Config#withCommandBytesMax}.
     * Returns this object.
     */
    public World<R> withCommandBytesMax(int bytes) {
        commandBytesMax = bytes;
        return this;
    }

    /**
     * If the cluster has at least three voters, no membership changes and no corruption, an
     * operator wipes, rolls back, clones and mixes up disks, and re-admits their members. Returns
     * this object.
     */
    public World<R> withDiskRollbacks() {
        features.variants.add(Variant.DISK_ROLLBACK);
        return this;
    }

    /**
     * Lets one member do without fast failover and the protocol's shortcuts in one run of five. The
     * others have both, as they do by default. Call it before {@link #run}.
     */
    public World<R> withShortcuts() {
        features.mixedShortcuts = true;
        return this;
    }

    /**
     * Lets the members scrub their logs every few seconds. Unless the membership changes, log
     * blocks of all members are also damaged, while each committed entry keeps an intact copy. Do
     * not combine it with {@link #withRollingUpgrade}. Returns this object.
     */
    public World<R> withLogDamage() {
        features.variants.add(Variant.LOG_DAMAGE);
        return this;
    }

    /**
     * Checks the members' session tables (I15), and returns the check to which clients report.
     * Internal to Jangada: not part of the simulator's API for embedders.
     */
    public SessionLifetimeCheck checkSessions() {
        if (find(SessionTableCheck.class).isEmpty()) {
            add(new SessionTableCheck(this));
        }
        return find(SessionTableCheck.class).orElseThrow().lifetimes();
    }

    /**
     * Gives each host a storage whose durable state machine replaces {@link Workload#machine}, and
     * returns this object. Internal to Jangada: not part of the simulator's API for embedders.
     */
    public World<R> withDurableMachines(Function<MachineStorage.Host, MachineStorage<R>> storage) {
        features.storage = storage;
        features.variants.add(Variant.LOST_STORE);
        return this;
    }

    /**
     * Makes the healing phase wait for {@code goal} too, and returns this object. Internal to
     * Jangada: not part of the simulator's API for embedders.
     */
    public World<R> withHealingGoal(HealingGoal goal) {
        healing.addGoal(goal);
        return this;
    }

    /**
     * Runs the simulation on the calling thread, to the end or to the first violation. Call it
     * once.
     */
    public Run run() {
        features.install();
        hosts.forEach(SimHost::start);
        extensions.forEach(Extension::begin);
        eventQueue.after(setup.core().electionTimeoutMin(), () -> workload.start(new ClientView()));
        for (Trouble fault : faults) {
            eventQueue.at(fault.at(), () -> faultInjector.inject(fault));
        }
        runUntil(setup.troubled());
        healing.run();
        stateCoverage.publishTransitions();
        if (oracle.violation() == null) {
            String sentence = workload.check();
            if (sentence != null) {
                oracle.report("I16", sentence);
            }
            if (workload.isUndecided()) {
                coverage.count(UNDECIDED);
            }
        }
        return new Run(
                seed,
                oracle.violation(),
                eventQueue.events(),
                eventQueue.now(),
                oracle.checks(),
                leaders,
                workload.acknowledged(),
                traceHash,
                coverage);
    }

    /** Runs the events up to {@code end}. Returns false on a violation. */
    boolean runUntil(long end) {
        while (oracle.violation() == null) {
            if (!eventQueue.step(end)) {
                return true;
            }
        }
        return false;
    }

    Features<R> features() {
        return features;
    }

    void add(Extension extension) {
        extensions.add(extension);
    }

    /** Returns the run's extension of this class, if it has one. */
    <E extends Extension> Optional<E> find(Class<E> type) {
        return extensions.stream().filter(type::isInstance).map(type::cast).findFirst();
    }

    /** Returns the seed's random stream of this name, from its start. */
    Choice choice(String stream) {
        return choice(stream, 0);
    }

    Choice choice(String stream, long number) {
        return KeyedRandom.of(seed, stream, number);
    }

    List<Trouble> faults() {
        return faults;
    }

    /** The configuration that the cluster begins with. */
    Members founders() {
        return members;
    }

    boolean areLeaseReadsSafe() {
        return leaseReadsSafe;
    }

    void setClientsUseLeases(boolean use) {
        clientsUseLeases = use;
    }

    EventQueue eventQueue() {
        return eventQueue;
    }

    Setup setup() {
        return setup;
    }

    InvariantOracle oracle() {
        return oracle;
    }

    Coverage coverage() {
        return coverage;
    }

    SimNetwork network() {
        return network;
    }

    HandshakeSimulation handshakes() {
        return handshakes;
    }

    CrashRecoveryCheck recoveryCheck() {
        return recoveryCheck;
    }

    BitRotInjector bitRot() {
        return bitRot;
    }

    List<SimHost<R>> hosts() {
        return hosts;
    }

    Workload<R> workload() {
        return workload;
    }

    /** Returns false if the cluster could elect no leader after a change to {@code next}. */
    boolean admitChange(Members next) {
        return extensions.stream().allMatch(each -> each.admitChange(next));
    }

    boolean needsAllHosts() {
        return extensions.stream().anyMatch(Extension::needsAllHosts);
    }

    long leaders() {
        return leaders;
    }

    /** Writes a line to the trace, if tracing is on. */
    void trace(Object... words) {
        if (traceSink != null) {
            StringBuilder line = new StringBuilder();
            line.append("%12.6f".formatted(eventQueue.now() / 1e9));
            for (Object word : words) {
                line.append(' ').append(word);
            }
            traceSink.accept(line.toString());
        }
    }

    private void mixIntoTraceHash(long bits) {
        traceHash = (traceHash ^ bits ^ eventQueue.now()) * 0x9e37_79b9_7f4a_7c15L;
        traceHash ^= traceHash >>> 29;
    }

    // Called by the hosts.

    Config config(ServerId id) {
        Members known = members.isVoter(id) ? members : Members.NONE;
        Config shipped = Config.of(id, known, setup.core());
        return new Config(
                id,
                known,
                1,
                setup.core(),
                setup.proposalsMax(),
                setup.narrow() ? 256 : shipped.proposalBytesMax(),
                setup.narrow() ? 2 : shipped.readsMax(),
                commandBytesMax > 0
                        ? commandBytesMax
                        : Math.min(
                                shipped.commandBytesMax(), setup.limits().payloadBytesMax() - 1024),
                setup.narrow() ? 4 : shipped.framesMax(),
                setup.narrow() ? 512 : shipped.frameBytesMax(),
                setup.narrow() ? 256 : shipped.applyBytesMax(),
                setup.applyLagMax(),
                shipped.requestTimeout(),
                0,
                setup.snapshots(),
                of -> setup.changes() ? (int) (of.value() % 4) : of.equals(preferred) ? 1 : 0);
    }

    /** Gives a member the highest leadership priority, in a run without membership changes. */
    void prefer(ServerId member) {
        preferred = member;
    }

    void boot(SimHost<R> host, Identity identity) throws IOException {
        for (Extension each : extensions) {
            each.onBoot(host, identity);
        }
    }

    /** Whether the scene cuts the power of {@code member} within five election timeouts. */
    boolean isPowerCutNear(int member) {
        long timeout = setup.core().electionTimeoutMin();
        // A power cut waits a moment for writes that are not durable.
        long from = eventQueue.now() - timeout;
        long to = eventQueue.now() + 5 * timeout;
        return faults.stream()
                .anyMatch(fault ->
                        fault instanceof Trouble.PowerCut cut
                                && cut.members().contains(member)
                                && cut.at() >= from
                                && cut.at() <= to);
    }

    Member.Instruments instruments(SimHost<R> host) {
        return new Member.Instruments(
                probe -> coverage.count("probe " + probe),
                (raft, input, payloads, outputs) -> {
                    oracle.stepped(host.id, raft, input, payloads, outputs);
                    for (Extension each : extensions) {
                        each.onStep(host, raft, input, payloads, outputs);
                    }
                    stateCoverage.stepped(host.number, input, raft.status());
                    recoveryCheck.checkWorstPowerCut(host, outputs);
                    if (input instanceof Input.ElectionElapsed) {
                        coverage.count("early campaigns"); // A timeout would arrive as a Tick.
                    }
                    if (input instanceof Input.Compact(long upTo)) {
                        trace(host.id, "compacts its log up to", upTo);
                    }
                    for (Output output : outputs) {
                        switch (output) {
                            case Output.Changed(var standing, var term, var leader) -> {
                                trace(host.id, "is", standing, "in term", term);
                                if (standing == Standing.LEADER) {
                                    leaders++;
                                    faultInjector.onLeaderElected();
                                }
                            }
                            case Output.SaveHardState(var hardState) ->
                                    trace(host.id, "saves", hardState);
                            case Output.Append append -> {
                                host.crashPoints.onAppend(append.truncates());
                                trace(host.id, "appends", append.entries());
                            }
                            case Output.Commit(var index) -> trace(host.id, "commits", index);
                            case Output.Reconfigured(var next) ->
                                    trace(host.id, "has configuration", next);
                            case Output.Restore restore -> {
                                coverage.count("snapshots restored");
                                host.crashPoints.onRestore(restore);
                                trace(host.id, "restores", restore.snapshot());
                            }
                            case Output.FetchSnapshot fetch ->
                                    host.crashPoints.onFetchSnapshot(fetch.snapshot());
                            case Output.Send ignored -> {}
                            case Output.ReadReady ignored -> {}
                            case Output.Refuse ignored -> {}
                            case Output.ChangeEnded ignored -> {}
                            case Output.TransferEnded ignored -> {}
                        }
                    }
                });
    }

    void repaired(SimHost<R> host, Raft raft, RepairInput input, List<Output> outputs) {
        trace(host.id, "repairs:", input, outputs);
        oracle.repaired(host.id, raft, input, outputs);
        if (outputs.stream().anyMatch(Output.Append.class::isInstance)) {
            coverage.count("damaged entry discarded");
        }
    }

    Witness witness() {
        return witness;
    }

    void crashed(SimHost<R> host) {
        oracle.crashed(host.id);
        extensions.forEach(each -> each.onCrash(host));
        stateCoverage.crashed(host.number);
    }

    void onCut(SimHost<R> from, SimHost<R> to) {
        extensions.forEach(each -> each.onCut(from, to));
    }

    void onConnected(SimHost<?> from, SimHost<?> to) {
        coverage.count("boot accepted");
        extensions.forEach(each -> each.onConnected(from, to));
    }

    MonitoredStateMachine<R> machine(SimHost<R> host) {
        MonitoredStateMachine<R> machine =
                host.durable == null
                        ? new MonitoredStateMachine<>(workload, oracle, host.id)
                        : host.durable.machine();
        startups.started(host, machine);
        return machine;
    }

    void started(SimHost<R> host, Member<R> member, MonitoredStateMachine<R> machine) {
        extensions.forEach(each -> each.onStarted(host, member, machine));
    }

    void recovered(SimHost<R> host, Opening.Recovered recovered) {
        trace(host.id, "starts", recovered.hardState(), "log to", recovered.log().last());
        extensions.forEach(each -> each.onRecovered(host, recovered));
        HardState hardState = recovered.hardState();
        witness.started(
                host.id, eventQueue.now(), hardState, recovered.log(), recovered.suspectFrom());
        oracle.recovered(
                host.id, hardState, recovered.prevTerm(), recovered.log(), recovered.suspectFrom());
    }

    void onAgentRun(SimHost<R> host, int part) {
        mixIntoTraceHash(host.number * 16L + part);
        startups.check(host);
        for (Extension each : extensions) {
            each.onAgentRun(host);
        }
    }

    /** Handles a member that has stopped itself: ends its process and restarts it later. */
    void onFatal(SimHost<R> host, String reason) {
        trace(host.id, "stops itself:", reason);
        coverage.count("member stopped itself");
        boolean expected = extensions.stream().anyMatch(each -> each.acceptStop(host, reason));
        if (!expected && !host.diskFaults.hasFaulted() && !host.corrupted) {
            oracle.report("I23", host.id + " stopped itself without a disk fault: " + reason);
        }
        long since = Math.max(host.diskFaults.faultReportedAt(), host.pausedUntil());
        if (!expected
                && host.diskFaults.hasFaulted()
                && !host.corrupted
                && eventQueue.now() - since > STOP_DEADLINE_NANOS) {
            coverage.count("member stopped itself late");
            long late = (eventQueue.now() - since) / 1_000_000;
            oracle.report(
                    "I23",
                    "%s took %d ms to stop itself after a disk fault: %s"
                            .formatted(host.id, late, reason));
        }
        host.diskFaults.clearFaulted();
        host.crash();
        eventQueue.after(2 * setup.core().electionTimeoutMin(), host::start);
    }

    void send(SimHost<R> from, ServerId to, Frame frame) {
        oracle.sent(from.id, frame);
        from.crashPoints.onSend(to, frame);
        SimHost<R> target = hosts.get((int) to.value() - 1);
        for (Extension each : extensions) {
            if (!each.onSend(from, target, frame)) {
                return;
            }
        }
        network.send(from.number, target.number, codec.transmit(frame));
    }

    private void onArrival(int from, int to, Frame frame) {
        mixIntoTraceHash(frame.message().term() * 256 + from * 16L + to);
        if (traceSink != null) {
            trace(hosts.get(from).id, "->", hosts.get(to).id, frame.message());
        }
        SimHost<R> host = hosts.get(to);
        for (Extension each : extensions) {
            if (!each.onArrival(hosts.get(from), host, frame)) {
                return;
            }
        }
        host.receive(hosts.get(from).id, host.crashPoints.onReceive(frame));
    }

    /** The cluster as the workload's clients see it. */
    private final class ClientView implements Cluster<R> {
        @Override
        public int members() {
            return hosts.size();
        }

        @Override
        public long now() {
            return eventQueue.now();
        }

        @Override
        public void after(long nanos, Runnable work) {
            eventQueue.after(nanos, work);
        }

        @Override
        public Choice choice(String stream, long number) {
            return KeyedRandom.of(seed, stream, number);
        }

        @Override
        public void propose(int number, Bytes command, Consumer<Answer<Outcome.Applied<R>>> done) {
            ClientCall<Outcome.Applied<R>> call = new ClientCall<>(hosts.get(number), done);
            call.send(member ->
                    whenComplete(
                            member.propose(command),
                            outcome -> {
                                switch (outcome) {
                                    case Outcome.Applied<R> applied ->
                                            call.answer(new Answer.Got<>(applied));
                                    case Outcome.Refused<R>(var why) -> call.refuse(why);
                                }
                            }));
        }

        @Override
        public <T> void read(
                int number, Function<StateMachine<R>, T> look, Consumer<Answer<T>> done) {
            SimHost<R> host = hosts.get(number);
            ClientCall<T> call = new ClientCall<>(host, done);
            call.send(member ->
                    whenComplete(
                            member.read(mode()),
                            outcome -> {
                                switch (outcome) {
                                    case ReadOutcome.Ready ignored ->
                                            call.answer(
                                                    new Answer.Got<>(look.apply(host.machine())));
                                    case ReadOutcome.Refused(var why) -> call.refuse(why);
                                }
                            }));
        }

        @Override
        public void submit(int number, Bytes command, Consumer<Answer<Outcome<R>>> done) {
            ClientCall<Outcome<R>> call = new ClientCall<>(hosts.get(number), done);
            call.send(member ->
                    whenComplete(
                            member.propose(command),
                            outcome -> call.answer(new Answer.Got<>(outcome))));
        }

        @Override
        public <T> void call(
                int number,
                Function<Member<R>, CompletableFuture<T>> request,
                Consumer<Answer<T>> done) {
            ClientCall<T> call = new ClientCall<>(hosts.get(number), done);
            call.send(member ->
                    whenComplete(
                            request.apply(member),
                            outcome -> call.answer(new Answer.Got<>(outcome))));
        }

        @Override
        public <T> void readLocal(
                int number, Function<StateMachine<R>, T> look, Consumer<Answer<T>> done) {
            SimHost<R> host = hosts.get(number);
            ClientCall<T> call = new ClientCall<>(host, done);
            call.send(ignored -> call.answer(new Answer.Got<>(look.apply(host.machine()))));
        }

        @Override
        public void count(String what) {
            coverage.count(what);
        }

        @Override
        public void report(String invariant, String sentence) {
            oracle.report(invariant, sentence);
        }

        private ReadMode mode() {
            reads++;
            boolean leases = leaseReadsSafe && clientsUseLeases;
            return leases && reads % 2 == 0 ? ReadMode.LEASE : ReadMode.READ_INDEX;
        }

        private <T> void whenComplete(CompletableFuture<T> answer, Consumer<T> take) {
            var unused =
                    answer.thenAccept(take)
                            .exceptionally(thrown -> {
                                oracle.report("I23", "a response callback threw " + thrown);
                                return null;
                            });
        }
    }

    /** One client request to one member, with the network delay in both directions. */
    private final class ClientCall<T> {
        private final SimHost<R> host;
        private final Consumer<Answer<T>> done;
        private final Runnable onCrash = this::failOnCrash;
        private boolean ended;

        ClientCall(SimHost<R> host, Consumer<Answer<T>> done) {
            this.host = host;
            this.done = done;
        }

        void send(Consumer<Member<R>> work) {
            eventQueue.after(
                    callRandom.spread(CALL_LATENCY_MIN_NANOS, CALL_LATENCY_MAX_NANOS),
                    () -> {
                        Member<R> member = host.member();
                        if (member == null || !oracle.isMember(host.id)) {
                            respond(new Answer.Failed<>(Failure.NOT_SENT));
                        } else {
                            host.calls.add(onCrash);
                            work.accept(member);
                        }
                    });
        }

        void answer(Answer<T> answer) {
            if (host.calls.remove(onCrash)) {
                respond(answer);
            }
        }

        /**
         * Maps a rejection to the failure that the server would give a client: permanent, or
         * retryable on another member.
         */
        void refuse(Reason why) {
            answer(
                    new Answer.Failed<>(
                            switch (why) {
                                case TOO_LARGE -> Failure.REFUSED;
                                case BEHIND -> Failure.NOT_SENT;
                                case BUSY, NO_SPACE, NO_LEADER, TIMED_OUT, STOPPED ->
                                        Failure.UNAVAILABLE;
                            }));
        }

        private void failOnCrash() {
            respond(new Answer.Failed<>(Failure.UNAVAILABLE));
        }

        private void respond(Answer<T> answer) {
            if (!ended) {
                ended = true;
                eventQueue.after(
                        callRandom.spread(CALL_LATENCY_MIN_NANOS, CALL_LATENCY_MAX_NANOS),
                        () -> done.accept(answer));
            }
        }
    }
}
