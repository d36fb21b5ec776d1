package io.distsync.boot.internal.config.validation;

import io.distsync.boot.internal.config.document.Placeholders;
import io.distsync.boot.internal.method.AnnotationCheck;
import java.lang.annotation.Annotation;
import java.lang.annotation.Repeatable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotationPredicates;
import org.springframework.core.annotation.MergedAnnotations;

/**
 * One annotation on a method of a bean.
 *
 * @param texts the textual attributes, by name
 */
record AnnotationUse<A extends Annotation>(
        AnnotationCheck<A> check,
        String beanName,
        Class<?> beanType,
        Method method,
        A annotation,
        Map<String, String> texts) {

    private static final Pattern KEY = Pattern.compile("\\$\\{([^:${}]+)");

    /** Finds direct, inherited, composed and repeated annotations. */
    static List<AnnotationUse<?>> findAll(String beanName, Class<?> beanType, List<AnnotationCheck<?>> checks) {
        List<AnnotationUse<?>> uses = new ArrayList<>();
        annotationsOf(beanType)
                .forEach((method, annotations) ->
                        checks.forEach(check -> uses.addAll(find(check, beanName, beanType, method, annotations))));
        return uses;
    }

    private static Map<Method, MergedAnnotations> annotationsOf(Class<?> type) {
        try {
            return MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<MergedAnnotations>)
                    method -> {
                        MergedAnnotations annotations =
                                MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
                        return annotations.iterator().hasNext() ? annotations : null;
                    });
        } catch (IllegalStateException | LinkageError e) {
            return Map.of(); // A method refers to a missing class, so the container cannot read its annotations either.
        }
    }

    private static <A extends Annotation> List<AnnotationUse<A>> find(
            AnnotationCheck<A> check,
            String beanName,
            Class<?> beanType,
            Method method,
            MergedAnnotations annotations) {
        return annotations.stream(check.type())
                .filter(MergedAnnotationPredicates.firstRunOf(MergedAnnotation::getAggregateIndex))
                .limit(check.type().isAnnotationPresent(Repeatable.class) ? Long.MAX_VALUE : 1)
                .map(found ->
                        new AnnotationUse<>(check, beanName, beanType, method, found.synthesize(), textsOf(found)))
                .toList();
    }

    private static Map<String, String> textsOf(MergedAnnotation<?> annotation) {
        Map<String, String> texts = new TreeMap<>();
        annotation.asMap().forEach((attribute, value) -> {
            if (value instanceof String text) {
                texts.put(attribute, text);
            }
        });
        texts.remove("value", texts.get("name")); // The two are aliases.
        return texts;
    }

    /** Returns the attributes that have placeholders. */
    Stream<PlaceholderUse> placeholders() {
        return texts.entrySet().stream()
                .filter(attribute -> Placeholders.occurIn(attribute.getValue()))
                .map(attribute -> new PlaceholderUse(
                        keysOf(attribute.getValue()) + ": " + attribute.getKey() + " of " + this,
                        beanName,
                        attribute.getValue(),
                        check.liveAttributes().contains(attribute.getKey()) ? check : null));
    }

    /** Lists the keys of a text's placeholders without their defaults, which may be secrets. */
    static String keysOf(String text) {
        return KEY.matcher(text).results().map(key -> key.group(1)).distinct().collect(Collectors.joining(", "));
    }

    @Override
    public String toString() {
        return "@" + check.type().getSimpleName() + " on " + beanType.getName() + "." + method.getName();
    }
}
