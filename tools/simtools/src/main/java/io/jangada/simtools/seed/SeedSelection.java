package io.jangada.simtools.seed;

import io.jangada.sim.internal.run.Variant;
import io.jangada.sim.seed.Family;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * What a command line or a mutant asks each seed to run.
 *
 * @param workload null for the family's default workloads
 * @param variant null to let each seed draw one
 */
public record SeedSelection(
        Family family, @Nullable WorkloadKind workload, @Nullable Variant variant) {
    /** Coprime with the period of the mix, so that hosts meet each of its families. */
    private static final int SEEDS_PER_HOSTS_RUN = 7;

    /**
     * @throws IllegalArgumentException if the variant does not go with the rest
     */
    public SeedSelection {
        boolean racesWithChecks =
                variant == Variant.CATCH_UP_RACES && workload == WorkloadKind.CONSISTENCY;
        boolean sickHosts = variant == Variant.SICK_MEMBER && workload == WorkloadKind.HOSTS;
        if (variant != null && !racesWithChecks && !sickHosts && !hasVariants(workload)) {
            throw new IllegalArgumentException(
                    "--variant requires the workload key-value or database");
        }
    }

    /** The other workloads bring their own accidents. */
    private static boolean hasVariants(@Nullable WorkloadKind workload) {
        return workload == null || WorkloadKind.defaults(Family.MIX).contains(workload);
    }

    /** The default selection of a family. */
    public static SeedSelection of(Family family) {
        return new SeedSelection(family, null, null);
    }

    /** Parses {@code FAMILY [WORKLOAD] [variant=NAME]}. */
    public static SeedSelection parse(String text) {
        List<String> words = List.of(text.split(" ", -1));
        WorkloadKind workload = null;

        Variant variant = null;
        for (String word : words.subList(1, words.size())) {
            String value = word.substring(word.indexOf('=') + 1);
            if (word.startsWith("variant=")) {
                variant = Variant.of(value);
            } else {
                workload = WorkloadKind.of(word);
            }
        }
        return new SeedSelection(Family.of(words.getFirst()), workload, variant);
    }

    /** The arguments of {@code jangada sim} for this selection. */
    public List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        arguments.add("--family=" + family.displayName());

        if (workload != null) {
            arguments.add("--workload=" + workload.word());
        }
        if (variant != null) {
            arguments.add("--variant=" + variant.word());
        }
        return arguments;
    }

    public List<WorkloadKind> workloads() {
        return workload == null ? WorkloadKind.defaults(family) : List.of(workload);
    }

    /** The runs of one seed, one for each workload. */
    public List<RunPlan> plans(long seed) {
        return workloads().stream().map(kind -> new RunPlan(kind, variantOf(seed))).toList();
    }

    /** Whether a series of seeds runs some of them on whole hosts too. */
    public boolean samplesHosts() {
        return equals(of(Family.MIX));
    }

    /** The {@link #plans} of a seed in a series, and then its run on whole hosts, if it has one. */
    public List<RunPlan> plansInSeries(long seed) {
        List<RunPlan> plans = new ArrayList<>(plans(seed));
        if (samplesHosts() && seed % SEEDS_PER_HOSTS_RUN == 0) {
            boolean sick = Variant.draw(seed) == Variant.SICK_MEMBER;
            plans.add(new RunPlan(WorkloadKind.HOSTS, sick ? Variant.SICK_MEMBER : null));
        }
        return plans;
    }

    private @Nullable Variant variantOf(long seed) {
        if (variant != null || !hasVariants(workload)) {
            return variant;
        }
        return family == Family.CALM ? Variant.NONE : Variant.draw(seed);
    }
}
