package io.distsync.boot.internal.event;

import io.distsync.event.EventConsumer;
import io.distsync.event.EventHandler;
import io.distsync.event.Projection;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.ResolvableType;

/** Finds the projections and event handlers that are beans, or elements of a bean that is a collection, a map or an array. */
public final class ConsumerBeans {

    private ConsumerBeans() {}

    /** Returns the consumers of the context and its parents. */
    public static List<EventConsumer> in(ListableBeanFactory beans) {
        Stream<Object> elements = groupsOf(EventConsumer.class, EventHandler.class, Projection.class)
                .flatMap(type ->
                        Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, false, false)))
                .flatMap(name -> elementsOf(beans.getBean(name)));
        return Stream.concat(beans.getBeanProvider(EventConsumer.class).orderedStream(), elements)
                .filter(EventConsumer.class::isInstance)
                .map(EventConsumer.class::cast)
                .distinct()
                .toList();
    }

    /** Returns whether the context may define an event handler, without creating a bean. */
    static boolean declaresHandlers(ListableBeanFactory beans) {
        return Stream.concat(
                        Stream.of(ResolvableType.forClass(EventHandler.class)),
                        groupsOf(EventConsumer.class, EventHandler.class))
                .anyMatch(type -> beans.getBeanNamesForType(type, true, false).length > 0);
    }

    private static Stream<ResolvableType> groupsOf(Class<?>... elements) {
        return Stream.of(elements)
                .flatMap(element -> Stream.of(
                        ResolvableType.forClassWithGenerics(Collection.class, element),
                        ResolvableType.forClassWithGenerics(Map.class, String.class, element),
                        ResolvableType.forClass(element.arrayType())));
    }

    private static Stream<?> elementsOf(Object bean) {
        if (bean instanceof Map<?, ?> map) {
            return map.values().stream();
        }
        if (bean instanceof Collection<?> collection) {
            return collection.stream();
        }
        return bean instanceof Object[] array ? Stream.of(array) : Stream.empty();
    }
}
