package io.distsync.boot.internal.config.importing;

import io.distsync.boot.internal.config.binding.ObjectGraph;
import io.distsync.boot.internal.config.binding.PropertiesType;
import io.distsync.boot.internal.config.binding.SharedStateGuard.SharedStateException;
import io.distsync.boot.internal.config.validation.PropertiesBinder;
import io.distsync.boot.internal.config.validation.PropertiesBinder.Instance;
import io.distsync.boot.internal.config.validation.PropertiesBinder.Result;
import io.distsync.config.InvalidConfigException;
import io.distsync.internal.log.LogEvent;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;

/**
 * Decides which object a {@code LiveProperties} returns for a stored snapshot. This is the bean itself until a value of
 * its type changes. A new instance replaces it only if that instance loses nothing that the bean has.
 */
final class FollowedBean {

    /* Threads. There is no lock, because a copy calls the container. A race only binds an instance twice. */

    private static final Logger log = LoggerFactory.getLogger(FollowedBean.class);

    private final PropertiesBinder binder;
    private final PropertiesType type;
    private final Object bean;
    private final Result origin;
    private final List<PropertiesType> dependencies;
    private volatile State state;

    /**
     * @param shown the object to return
     * @param bound an instance that only this class has bound, from the same values
     */
    private record State(Object shown, Instance bound) {}

    /**
     * @param origin the result for the snapshot that the bean has seen
     * @throws InvalidConfigException if no further instance can be created
     * @throws SharedStateException if binding one would modify the bean
     */
    FollowedBean(PropertiesBinder binder, PropertiesType type, Object bean, Result origin) {
        this.binder = binder;
        this.type = type;
        this.bean = bean;
        this.origin = origin;
        this.dependencies = binder.dependencies(type);
        this.state = new State(bean, binder.instance(type, origin));
    }

    static void warn(Class<?> type, @Nullable String reason) {
        LogEvent.CONFIG_NOT_LIVE
                .on(log)
                .log("LiveProperties<{}> keeps its values until a restart: {}", type.getName(), reason);
    }

    /** @throws InvalidConfigException if the factory method or a callback rejects the values */
    @SuppressWarnings("ReferenceEquality")
    Object objectFor(Result result) {
        if (result == origin) {
            return bean;
        }
        State last = state;
        State next = advance(last, result, reason -> warn(type.type(), reason));
        if (next != last) {
            state = next;
        }
        return next.shown();
    }

    /** Reports why the object would keep its values for a result, without applying that result. */
    void check(Result result, Consumer<String> obstacle) {
        advance(
                state,
                result,
                reason -> obstacle.accept(
                        type.prefix() + ": LiveProperties<" + type.type().getName() + ">, because " + reason));
    }

    private State advance(State last, Result result, Consumer<String> obstacle) {
        for (PropertiesType dependency : dependencies) {
            String name = dependency.beanName();
            if (!Objects.equals(origin.inputs().get(name), result.inputs().get(name))) {
                obstacle.accept("it depends on the properties '" + dependency.prefix() + "', which have changed");
                return last;
            }
        }
        try {
            Instance next = binder.instance(type, result);
            if (isUnchanged(last.bound(), next)) {
                return last;
            }
            Optional<String> lost = last.shown() == bean ? modifiedField(last.bound(), next) : Optional.empty();
            if (lost.isEmpty()) {
                return new State(next.object(), next);
            }
            obstacle.accept("other code has modified " + lost.get() + ", which a new instance would lose");
        } catch (SharedStateException e) {
            obstacle.accept(String.valueOf(e.getMessage()));
        }
        return last;
    }

    /** A factory method or a callback may also read the environment, so its result counts as well. */
    private boolean isUnchanged(Instance last, Instance next) {
        if (!last.inputs().equals(next.inputs())) {
            return false;
        }
        return type.plain()
                || withoutNoise(ObjectGraph.differences(last.object(), next.object()), next)
                        .isEmpty();
    }

    /** A bean that was created during a change may already have values of the next instance. */
    private Optional<String> modifiedField(Instance unmodified, Instance next) {
        Optional<Object> target = AopUtils.isAopProxy(bean) ? binder.original(type) : Optional.of(bean);
        return target.flatMap(actual -> {
            Set<List<Object>> paths = ObjectGraph.differences(actual, unmodified.object());
            Set<List<Object>> fromNext = ObjectGraph.differences(actual, next.object());
            paths.removeIf(path ->
                    !covers(fromNext, path) && fromNext.stream().noneMatch(it -> covers(Set.of(path), it)));
            return withoutNoise(paths, unmodified).stream()
                    .map(path -> !path.isEmpty() && path.get(0) instanceof Field field
                            ? "its field '" + field.getName() + "'"
                            : "the bean")
                    .sorted()
                    .findFirst();
        });
    }

    /** Removes the paths at which any two instances differ, such as random values and timestamps. */
    private Set<List<Object>> withoutNoise(Set<List<Object>> paths, Instance instance) {
        if (!paths.isEmpty()) {
            Object twin = binder.copy(type, instance.snapshot()).object();
            Set<List<Object>> noise = ObjectGraph.differences(instance.object(), twin);
            paths.removeIf(path -> covers(noise, path));
        }
        return paths;
    }

    private static boolean covers(Set<List<Object>> parents, List<Object> path) {
        return IntStream.rangeClosed(0, path.size()).anyMatch(length -> parents.contains(path.subList(0, length)));
    }
}
