package io.distsync.internal.codec;

import io.distsync.internal.log.LogEvent;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedWithParams;

/** Reports the annotations of Jackson 2 that Jackson 3 ignores, once for each class. */
final class Jackson2Annotations {

    private static final Logger log = LoggerFactory.getLogger(Jackson2Annotations.class);
    private static final String JACKSON_2 = "com.fasterxml.jackson.databind.annotation.";
    private static final String JACKSON_3 = "tools.jackson.databind.annotation.";

    private static final ClassValue<AtomicBoolean> REPORTED = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> type) {
            return new AtomicBoolean();
        }
    };

    private final Set<String> ignored = new TreeSet<>();

    private Jackson2Annotations(AnnotatedClass type) {
        inspect(type, "the class");
        type.fields().forEach(field -> inspect(field, field.getName()));
        type.memberMethods().forEach(method -> inspect(method, method.getName()));
        type.getConstructors().forEach(this::inspectParameters);
        type.getFactoryMethods().forEach(this::inspectParameters);
    }

    /** Jackson's view of the class includes its supertypes, mix-ins and bundles of annotations. */
    static void report(AnnotatedClass type) {
        Set<String> ignored = new Jackson2Annotations(type).ignored;
        if (!ignored.isEmpty() && !REPORTED.get(type.getRawType()).getAndSet(true)) {
            LogEvent.TYPE_ANNOTATIONS_IGNORED
                    .on(log)
                    .log(
                            "{} is stored without the effect of these annotations of Jackson 2, so a field that they mask is"
                                    + " stored in clear: {}. Add the annotations of the same name from"
                                    + " tools.jackson.databind.annotation, and check that the stored values stay readable",
                            type.getName(),
                            String.join(", ", ignored));
        }
    }

    private void inspectParameters(AnnotatedWithParams creator) {
        for (int i = 0; i < creator.getParameterCount(); i++) {
            inspect(creator.getParameter(i), "a parameter");
        }
    }

    private void inspect(Annotated element, String place) {
        List<String> names = ClassLayout.annotationsOf(element)
                .map(annotation -> annotation.annotationType().getName())
                .toList();
        for (String name : names) {
            if (name.startsWith(JACKSON_2) && !names.contains(name.replace(JACKSON_2, JACKSON_3))) {
                ignored.add(name.replace(JACKSON_2, "@") + " on " + place);
            }
        }
    }
}
