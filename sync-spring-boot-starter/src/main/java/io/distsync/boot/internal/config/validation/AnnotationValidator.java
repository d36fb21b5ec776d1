package io.distsync.boot.internal.config.validation;

import io.distsync.boot.internal.config.binding.BindProblems;
import io.distsync.boot.internal.config.document.DocumentSources;
import io.distsync.boot.internal.config.document.Placeholders;
import io.distsync.boot.internal.config.document.Preview;
import io.distsync.boot.internal.method.AnnotationCheck;
import io.distsync.config.ConfigSnapshot;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.context.expression.StandardBeanExpressionResolver;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.Expression;
import org.springframework.expression.ParserContext;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.SimpleEvaluationContext;
import org.springframework.util.PropertyPlaceholderHelper;

/**
 * Runs the {@link AnnotationCheck}s for a candidate snapshot. After the import, only the annotations whose values change
 * can have problems, so a bean that is never created does not block other changes. This class is not thread-safe.
 */
final class AnnotationValidator {

    private final ConfigurableListableBeanFactory beans;
    private final AnnotatedBeans annotated;
    private final DocumentSources sources;
    private final Preview preview;
    private final PropertyPlaceholderHelper placeholders;

    /** @param certain whether the value is invalid, as opposed to one that cannot be validated */
    record Problem(String description, boolean certain) {}

    AnnotationValidator(
            ConfigurableListableBeanFactory beans,
            AnnotatedBeans annotated,
            DocumentSources sources,
            Preview preview,
            PropertyPlaceholderHelper placeholders) {
        this.beans = beans;
        this.annotated = annotated;
        this.sources = sources;
        this.preview = preview;
        this.placeholders = placeholders;
    }

    List<Problem> problems(ConfigSnapshot candidate) {
        List<AnnotationUse<?>> uses = annotated.uses();
        List<PlaceholderUse> attributes =
                uses.stream().flatMap(AnnotationUse::placeholders).toList();
        if (annotated.isValidated()) {
            attributes = new ResolvedTexts(attributes, sources, preview)
                    .changed(use -> Stream.of(sources.installed()), candidate);
        }
        Set<String> changed = attributes.stream().map(PlaceholderUse::text).collect(Collectors.toSet());
        return changed.isEmpty() ? List.of() : preview.with(sources.preview(candidate), () -> check(uses, changed));
    }

    private List<Problem> check(List<AnnotationUse<?>> uses, Set<String> changed) {
        Map<List<Object>, Object> owners = new HashMap<>();
        Map<Boolean, List<AnnotationUse<?>>> byChange = uses.stream()
                .collect(Collectors.partitioningBy(
                        use -> use.texts().values().stream().anyMatch(changed::contains)));
        // The other annotations run first, and only to claim their names.
        byChange.getOrDefault(false, List.of()).forEach(use -> new Trial<>(use, changed, owners).run());
        return byChange.getOrDefault(true, List.of()).stream()
                .flatMap(use -> new Trial<>(use, changed, owners).run().stream())
                .distinct()
                .toList();
    }

    /** One run of a check against the preview. */
    private final class Trial<A extends Annotation> implements AnnotationCheck.Candidate<A> {

        private final AnnotationUse<A> use;
        private final Set<String> changed;
        private final Map<List<Object>, Object> owners;
        private final BindProblems values = new BindProblems(preview::lookUp);
        private boolean needsContainer;

        Trial(AnnotationUse<A> use, Set<String> changed, Map<List<Object>, Object> owners) {
            this.use = use;
            this.changed = changed;
            this.owners = owners;
        }

        Optional<Problem> run() {
            try {
                use.check().check(this);
                return Optional.empty();
            } catch (RuntimeException e) {
                String keys = AnnotationUse.keysOf(
                        use.texts().values().stream().filter(changed::contains).collect(Collectors.joining()));
                String description = needsContainer
                        ? keys + ": " + use
                                + " has an expression that uses beans or classes, so it cannot be validated; correct it, or force the change"
                        : values.describeThrown(keys, e);
                // Six asterisks would read like a cron expression.
                return Optional.of(new Problem(description.replace(BindProblems.MASK, "<hidden>"), !needsContainer));
            }
        }

        @Override
        public String resolve(String text) {
            if (Placeholders.occurIn(text)) {
                values.resolvePlaceholders(text); // Records the value, so that it is masked.
            }
            return placeholders.replacePlaceholders(text, preview::lookUp);
        }

        /** Only an expression that the application already uses may call its code, because a candidate is not stored yet. */
        @Override
        public String evaluate(String text) {
            String resolved = resolve(text);
            if (!resolved.contains(StandardBeanExpressionResolver.DEFAULT_EXPRESSION_PREFIX)) {
                return resolved;
            }
            if (isStarted() && use.texts().containsValue(text) && !changed.contains(text)) {
                return Objects.toString(new EmbeddedValueResolver(beans).resolveStringValue(text), "");
            }
            Expression expression =
                    new SpelExpressionParser().parseExpression(resolved, ParserContext.TEMPLATE_EXPRESSION);
            try {
                return Objects.toString(
                        expression.getValue(
                                SimpleEvaluationContext.forReadOnlyDataBinding().build()),
                        "");
            } catch (EvaluationException e) {
                needsContainer = true;
                throw e;
            }
        }

        @Override
        public boolean claim(String name, Object owner) {
            return owners.computeIfAbsent(List.of(use.check().type(), name), key -> owner)
                    .equals(owner);
        }

        @Override
        public boolean isStarted() {
            return annotated.isStarted();
        }

        @Override
        public String beanName() {
            return use.beanName();
        }

        @Override
        public Class<?> beanType() {
            return use.beanType();
        }

        @Override
        public Method method() {
            return use.method();
        }

        @Override
        public A annotation() {
            return use.annotation();
        }
    }
}
