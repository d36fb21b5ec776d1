package io.distsync.boot.internal.injection;

import io.distsync.DistributedSync;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.internal.load.AwaitedLoad;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.InjectionPoint;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;

/**
 * Opens a {@link DistributedSync} or {@link SyncMap} for each injection point and closes it with the context.
 *
 * <p>Each injection point gets its own handle, because {@link DistributedSync#changed} keeps state per handle. Handles
 * are cheap, because all handles of a topic share one view. Instances of a prototype or request-scoped bean share the
 * handle of their injection point. Otherwise, handles would accumulate until the context closes.
 */
final class InjectedHandles implements AutoCloseable, AwaitedLoad.Source {

    private static final String REMEDY = "or define a Topic bean for it, or a bean of the injected type.";

    private final SyncService service;
    private final TopicCatalog topics;
    private final AutowireCapableBeanFactory beans;
    private final Map<HandleKey, DistributedSync<?>> handles = new ConcurrentHashMap<>();
    private final Map<HandleKey, SyncMap<?>> maps = new ConcurrentHashMap<>();

    InjectedHandles(SyncService service, TopicCatalog topics, AutowireCapableBeanFactory beans) {
        this.service = service;
        this.topics = topics;
        this.beans = beans;
    }

    /** @param topicBean the name of the {@link Topic} bean, or {@code null} to resolve the topic by state type */
    @Nullable
    DistributedSync<?> handle(@Nullable String topicBean) {
        return open(handles, DistributedSync.class, topicBean, service::sync);
    }

    /** @param topicBean the name of the {@link Topic} bean, or {@code null} to resolve the topic by entry type */
    @Nullable
    SyncMap<?> map(@Nullable String topicBean) {
        return open(maps, SyncMap.class, topicBean, service::map);
    }

    /** Returns {@code null} if no injection point asks for the type. */
    private <H> @Nullable H open(
            Map<HandleKey, H> opened, Class<?> type, @Nullable String topicBean, Function<Topic<?>, H> opener) {
        DependencyDescriptor point = CurrentInjection.of(type, beans).orElse(null);
        if (point == null) {
            return null;
        }
        String location = describe(point);
        ResolvableType stateType = point.getResolvableType().as(type).getGeneric(0);
        Topic<?> topic = topicBean == null
                ? topics.ofType(stateType, point.getDependencyName(), location, REMEDY)
                : topics.ofBean(topicBean, stateType, location);
        topics.recordInjection(topic, type);
        try {
            return opened.computeIfAbsent(HandleKey.of(point, topic), it -> opener.apply(topic));
        } catch (IllegalArgumentException e) {
            throw TopicFailures.refused(location, e);
        }
    }

    @Override
    public Stream<AwaitedLoad> awaitedLoads() {
        return Stream.concat(handles.values().stream(), maps.values().stream()).flatMap(AwaitedLoad::of);
    }

    @Override
    public void close() {
        handles.values().forEach(DistributedSync::close);
        maps.values().forEach(SyncMap::close);
    }

    private static String describe(InjectionPoint point) {
        Member member = point.getMember();
        String className = member.getDeclaringClass().getName();
        if (member instanceof Field) {
            return "field '" + member.getName() + "' of " + className;
        }
        MethodParameter parameter = point.getMethodParameter();
        String index = parameter == null ? "a parameter" : "parameter " + parameter.getParameterIndex();
        return parameter != null && parameter.getConstructor() != null
                ? index + " of the constructor of " + className
                : index + " of method '" + member.getName() + "' of " + className;
    }

    private record HandleKey(Member member, int parameter, String topic) {

        static HandleKey of(InjectionPoint point, Topic<?> topic) {
            MethodParameter parameter = point.getMethodParameter();
            return new HandleKey(
                    point.getMember(), parameter == null ? -1 : parameter.getParameterIndex(), topic.name());
        }
    }
}
