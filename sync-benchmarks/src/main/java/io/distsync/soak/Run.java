package io.distsync.soak;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run, from the start of the servers to the verdict. */
final class Run {

    /*
     * Threads. The calling thread drives the phases. During load, separate threads disrupt the store, replace nodes, run
     * procedures, run checks and take samples. These threads exit before the phase ends.
     */

    private static final Logger log = LoggerFactory.getLogger(Run.class);

    private static final Duration PAUSE = Duration.ofMillis(100);

    private final RunContext context;
    private final Plan plan;
    private final RunningNodes nodes;
    private final Checks checks;
    private final Disruptions disruptions;
    private final Procedures procedures;
    private final Sampler sampler;

    private Run(RunContext context, RunningNodes nodes, Random random) {
        this.context = context;
        this.plan = context.plan();
        this.nodes = nodes;
        checks = new Checks(context, nodes, random);
        disruptions = new Disruptions(context, new Random(random.nextLong()));
        procedures = new Procedures(context, nodes.first());
        sampler = new Sampler(context, nodes);
    }

    static Outcome of(Plan plan) throws InterruptedException {
        Random random = new Random(plan.seed());
        Set<Thread> before = new HashSet<>(Sampler.threads());
        RunContext context;
        String description;
        List<Sample> first;
        List<Sample> second;
        Map<String, Integer> threads;
        List<String> leaks = new ArrayList<>();
        try (Store store = plan.mode().startStore()) {
            context = new RunContext(plan, store);
            description = store.description();
            LoggedErrors errors = LoggedErrors.to(context.violations());
            try (errors;
                    RunningNodes nodes = new RunningNodes(context, new Random(random.nextLong()))) {
                Run run = new Run(context, nodes, random);
                run.prepare();
                first = run.half();
                second = run.half();
                threads = Sampler.kinds();
            }
            leaks.addAll(awaitNone(context, store::leaks));
        }
        leaks.addAll(awaitNone(
                context,
                () -> Sampler.threads().stream()
                        .filter(thread -> !before.contains(thread))
                        .map(thread -> "thread " + thread.getName())
                        .toList()));
        return new Outcome(
                plan,
                description,
                context.operations(),
                context.faults(),
                context.procedures(),
                context.observations(),
                threads,
                Stream.concat(first.stream(), second.stream()).toList(),
                context.violations().hasAny() ? List.of() : Level.of(first, second),
                leaks,
                context.violations().reasons());
    }

    /** Waits for the store, and fills the large map. The first commit also creates the tables or elects a leader. */
    private void prepare() {
        context.repeat("the store accepts a commit", () -> nodes.first().texts().put("d0", "start"));
        nodes.first().largeMap().fill();
    }

    /** Runs half of the load and an idle phase, and returns their samples. */
    private List<Sample> half() throws InterruptedException {
        Violations violations = context.violations();
        List<Sample> samples = new ArrayList<>();
        if (violations.hasAny()) {
            return samples;
        }
        log.info("Load for {}", plan.length().dividedBy(2));
        nodes.startWork();
        List<PeriodicTask> tasks = List.of(
                new PeriodicTask("disruptions", plan.disruptions(), violations, disruptions::runNext),
                new PeriodicTask("turnover", plan.turnover(), violations, nodes::replaceNode),
                new PeriodicTask("procedures", plan.checks(), violations, procedures::runNext),
                new PeriodicTask("checks", plan.checks(), violations, checks::checkUnderLoad),
                new PeriodicTask("samples", plan.sampling(), violations, () -> samples.add(sampler.underLoad())));
        try {
            boolean unused = violations.await(plan.length().toMillis() / 2);
        } finally {
            tasks.forEach(PeriodicTask::stop);
            tasks.forEach(PeriodicTask::close); // waits until the current fault is repaired
            awaitCoverage();
            nodes.stopWork();
        }
        log.info("Idle after {} operations", context.operations().total());
        checks.checkWhileIdle();
        if (!violations.hasAny()) {
            Coverage.missingWhileIdle(context.observations())
                    .forEach(kind -> violations.report("The run has no " + kind));
        }
        procedures.trimAllEvents();
        if (plan.judgesLevels()) {
            context.store().prepareIdleSample(disruptions);
        }
        if (!violations.await(plan.settling().toMillis())) {
            samples.add(sampler.whileIdle());
        }
        return samples;
    }

    /** Continues the load if the faults of a short run have left it too little time. */
    private void awaitCoverage() {
        Supplier<List<String>> missing = () -> Coverage.missing(plan.mode(), context.observations());
        context.eventually(
                "the load causes " + missing.get(), () -> missing.get().isEmpty());
    }

    /** Waits for the closed nodes to free their resources, and returns any that remain. */
    private static List<String> awaitNone(RunContext context, Supplier<List<String>> leaks) {
        long end = System.nanoTime() + RunContext.TIMEOUT.toNanos();
        while (!context.violations().hasAny()) {
            List<String> left = leaks.get();
            if (left.isEmpty() || System.nanoTime() - end > 0) {
                return left;
            }
            RunContext.pause(PAUSE);
        }
        return List.of();
    }
}
