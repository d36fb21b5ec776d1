package io.distsync.boot.internal.job;

import static io.distsync.boot.internal.job.JobApplications.jobs;
import static io.distsync.job.JobOutcome.FAILED;
import static io.distsync.job.JobOutcome.SUCCEEDED;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.SyncJob;
import io.distsync.job.JobRecord;
import io.distsync.testsupport.tier.SlowTest;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.task.ThreadPoolTaskSchedulerCustomizer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Mono;

/** Compiles the same generated beans with {@code @Scheduled} and with {@code @SyncJob}, and compares what they experience. */
@SlowTest
public class ScheduledParityTest {

    private static final int BEANS = Integer.getInteger("sync.test.size", 48);
    private static final ThreadLocal<String> DECORATION = new ThreadLocal<>();
    private static final Queue<String> events = new ConcurrentLinkedQueue<>();
    private static final AtomicInteger ended = new AtomicInteger();
    private static final List<Shape> shapes = new ArrayList<>();

    @AutoClose
    @SuppressWarnings("NullAway.Init") // JUnit calls compile() first.
    private static URLClassLoader loader;

    enum Result {
        VOID("void", "%s;"),
        PRIMITIVE("int", "return %s;"),
        OBJECT("Object", "return %s;"),
        FUTURE("Future<?>", "return CompletableFuture.supplyAsync(() -> %s, Runnable::run);"),
        MONO("Mono<?>", "return Mono.fromCallable(() -> %s);"),
        FLUX("Flux<?>", "return Flux.range(0, 2).map(i -> %s);");

        final String type;
        final String body;

        Result(String type, String body) {
            this.type = type;
            this.body = body;
        }

        boolean isAsynchronous() {
            return compareTo(FUTURE) >= 0;
        }
    }

    enum Proxy {
        NONE,
        CLASS,
        INTERFACE,
        FROZEN,
        OPAQUE
    }

    enum Form {
        DIRECT,
        REPEATED,
        COMPOSED,
        INHERITED,
        QUALIFIED,
        DISABLED
    }

    enum Scheduler {
        POOL,
        THREAD_PER_TASK,
        CONFIGURER,
        SPRING_BOOT
    }

    record Shape(String name, String modifier, Result result, Form form, Proxy proxy, boolean fails) {

        static Shape random(int index, Random random) {
            Result result = any(random, List.of(Result.values()));
            Proxy proxy = random.nextBoolean() ? Proxy.NONE : any(random, List.of(Proxy.values()));
            List<String> modifiers = switch (proxy) {
                case NONE -> List.of("public", "protected", "", "private", "final", "static", "private static");
                case INTERFACE -> List.of("public", "public final");
                case CLASS, FROZEN, OPAQUE -> List.of("public", "protected", "", "static");
            };
            // Spring assembles a reactive result at startup, even if its schedule is disabled.
            Form form = any(
                    random,
                    Stream.of(Form.values())
                            .filter(it -> it != Form.DISABLED || !result.isAsynchronous())
                            .toList());
            return new Shape("Bean" + index, any(random, modifiers), result, form, proxy, random.nextInt(3) == 0);
        }

        private static <T> T any(Random random, List<T> values) {
            return values.get(random.nextInt(values.size()));
        }

        int tasks() {
            return form == Form.DISABLED ? 0 : form == Form.REPEATED ? 2 : 1;
        }

        /** @param start the start of an annotation, in which {@code %s} stands for the name of the job */
        String source(String start) {
            String daily = start.formatted(name) + "fixedRateString = \"1d\"";
            String annotations = switch (form) {
                case DIRECT, INHERITED -> daily + ")";
                case REPEATED ->
                    daily + ") " + start.formatted(name + "b")
                            + "fixedRate = 2, initialDelay = -5, timeUnit = TimeUnit.DAYS)";
                case COMPOSED -> "@" + name + "Daily";
                case QUALIFIED -> daily + ", scheduler = \"other\")";
                case DISABLED -> start.formatted(name) + "cron = \"-\")";
            };
            String work = "work(\"%s\", %s, %s, %s)"
                    .formatted(name, modifier.contains("static") ? "0" : "count", fails, result.isAsynchronous());
            String method =
                    String.join(" ", annotations, modifier, result.type, "run() {", result.body.formatted(work), "}");
            return """
                    @Retention(RetentionPolicy.RUNTIME) %2$s) @interface %1$sDaily {}
                    public interface %1$sApi { %3$s run(); }
                    public static class %1$sBase implements java.util.function.IntSupplier {
                        int count = 10;
                        public final int getAsInt() { return count; }
                        %4$s
                    }
                    public static %5$s class %1$s extends %1$sBase %6$s { %7$s }
                    """.formatted(
                            name,
                            daily,
                            result.type,
                            form == Form.INHERITED ? method : "",
                            proxy == Proxy.NONE && fails ? "final" : "",
                            proxy == Proxy.INTERFACE ? "implements " + name + "Api" : "",
                            form == Form.INHERITED ? "" : method);
        }
    }

    /** The body of each generated method. */
    public static int work(String bean, int field, boolean fails, boolean asynchronous) {
        events.add(bean + " sees the field " + field + " and the decorator " + DECORATION.get());
        if (fails) {
            throw asynchronous ? new ArithmeticException(bean) : new IllegalStateException(bean);
        }
        return field;
    }

    @BeforeAll
    static void compile(@TempDir Path directory) throws IOException {
        Random random = new Random(Long.getLong("sync.test.seed", 1));
        IntStream.range(0, BEANS).forEach(index -> shapes.add(Shape.random(index, random)));
        String classPath = Stream.of(
                        ScheduledParityTest.class,
                        SyncJob.class,
                        Scheduled.class,
                        Mono.class,
                        org.reactivestreams.Publisher.class)
                .map(type -> Path.of(URI.create(type.getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toString()))
                        .toString())
                .collect(Collectors.joining(File.pathSeparator));
        String scheduled = write(directory, "WithScheduled", "@" + Scheduled.class.getName() + "(");
        String jobs = write(directory, "WithJobs", "@" + SyncJob.class.getName() + "(name = \"%s\", ");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-nowarn", "-cp", classPath, scheduled, jobs))
                .isZero();
        loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, ScheduledParityTest.class.getClassLoader());
    }

    private static String write(Path directory, String name, String annotation) throws IOException {
        String beans = shapes.stream().map(shape -> shape.source(annotation)).collect(Collectors.joining());
        String source = """
                import static %s.work;
                import java.lang.annotation.*;
                import java.util.concurrent.*;
                import reactor.core.publisher.*;
                public class %s { %s }
                """.formatted(ScheduledParityTest.class.getName(), name, beans);
        return Files.writeString(directory.resolve(name + ".java"), source).toString();
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("J22: generated beans are invoked as with @Scheduled")
    void beansAreInvokedInTheSameWay(Scheduler scheduler) {
        // The bean of a second scheduler would keep Spring Boot from creating its own.
        List<Shape> beans = shapes.stream()
                .limit(scheduler == Scheduler.POOL ? BEANS : BEANS / 3)
                .filter(shape -> scheduler != Scheduler.SPRING_BOOT || shape.form() != Form.QUALIFIED)
                .toList();

        List<String> expected = run(beans, scheduler, false);

        assertThat(String.join("\n", expected))
                .contains("decorator default", "default handles", "is advised")
                .doesNotContain("decorator null");
        assertThat(run(beans, scheduler, true)).containsExactlyInAnyOrderElementsOf(expected);
    }

    private static List<String> run(List<Shape> beans, Scheduler scheduler, boolean asJobs) {
        events.clear();
        ended.set(0);
        try (JobApplications applications = new JobApplications()) {
            var context = applications.start(
                    it -> {
                        it.setClassLoader(loader);
                        beans.forEach(shape -> it.registerBean(
                                shape.name(),
                                ClassUtils.resolveClassName(
                                        (asJobs ? "WithJobs$" : "WithScheduled$") + shape.name(), loader)));
                        it.registerBean(Proxies.class);
                        register(scheduler, it);
                        if (!asJobs || scheduler != Scheduler.SPRING_BOOT) {
                            it.register(Scheduling.class);
                        }
                        if (scheduler == Scheduler.SPRING_BOOT) {
                            it.register(BootScheduler.class);
                        }
                    },
                    "spring.threads.virtual.enabled=false");
            eventually()
                    .until(() ->
                            ended.get() >= beans.stream().mapToInt(Shape::tasks).sum());
            jobs(context).whenIdle().join();
            for (Shape shape : beans) {
                IntSupplier bean = context.getBean(shape.name(), IntSupplier.class);
                events.add(
                        shape.name() + " has the getter " + bean.getAsInt() + ", proxy: " + AopUtils.isAopProxy(bean));
                if (asJobs && shape.tasks() > 0) {
                    assertThat(jobs(context).history(shape.name()))
                            .as("%s", shape)
                            .extracting(JobRecord::outcome)
                            .containsExactly(shape.fails() ? FAILED : SUCCEEDED);
                }
            }
            return List.copyOf(events);
        }
    }

    @EnableScheduling
    static class Scheduling {}

    @ImportAutoConfiguration(TaskSchedulingAutoConfiguration.class)
    static class BootScheduler {}

    private static void register(Scheduler kind, AnnotationConfigApplicationContext context) {
        switch (kind) {
            case POOL -> context.registerBean("taskScheduler", ThreadPoolTaskScheduler.class, () -> pool("default"));
            case THREAD_PER_TASK ->
                context.registerBean("taskScheduler", SimpleAsyncTaskScheduler.class, () -> {
                    SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler();
                    scheduler.setTaskDecorator(decorator("default"));
                    scheduler.setErrorHandler(handler("default"));
                    return scheduler;
                });
            case CONFIGURER ->
                context.registerBean(SchedulingConfigurer.class, () -> tasks -> {
                    var scheduler =
                            new ConcurrentTaskScheduler(context.getBean("threads", ThreadPoolTaskScheduler.class)
                                    .getScheduledExecutor());
                    scheduler.setTaskDecorator(decorator("default"));
                    scheduler.setErrorHandler(handler("default"));
                    tasks.setScheduler(scheduler);
                });
            case SPRING_BOOT -> {
                context.registerBean(TaskDecorator.class, () -> decorator("default"));
                context.registerBean(
                        ThreadPoolTaskSchedulerCustomizer.class, () -> it -> it.setErrorHandler(handler("default")));
            }
        }
        if (kind != Scheduler.SPRING_BOOT) {
            context.registerBean("other", ThreadPoolTaskScheduler.class, () -> pool("other"));
            context.registerBean("threads", ThreadPoolTaskScheduler.class);
        }
    }

    private static ThreadPoolTaskScheduler pool(String name) {
        ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
        scheduler.setTaskDecorator(decorator(name));
        scheduler.setErrorHandler(handler(name));
        return scheduler;
    }

    private static TaskDecorator decorator(String name) {
        return task -> () -> {
            DECORATION.set(name);
            try {
                task.run();
            } finally {
                DECORATION.remove();
                ended.incrementAndGet();
            }
        };
    }

    /** Only a job reports the failure of an asynchronous result, which is a deliberate difference. */
    private static org.springframework.util.ErrorHandler handler(String name) {
        return failure -> {
            if (!(failure instanceof ArithmeticException)) {
                events.add(name + " handles " + failure);
            }
        };
    }

    static class Proxies implements BeanPostProcessor {

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            Proxy kind = shapes.stream()
                    .filter(shape -> shape.name().equals(name))
                    .map(Shape::proxy)
                    .findAny()
                    .orElse(Proxy.NONE);
            if (kind == Proxy.NONE) {
                return bean;
            }
            ProxyFactory factory = new ProxyFactory(bean);
            factory.addAdvice((MethodInterceptor) call -> {
                events.add(name + " is advised in " + call.getMethod().getName());
                return call.proceed();
            });
            factory.setProxyTargetClass(kind != Proxy.INTERFACE);
            factory.setOpaque(kind == Proxy.OPAQUE);
            factory.setFrozen(kind == Proxy.FROZEN);
            return factory.getProxy(loader);
        }
    }
}
