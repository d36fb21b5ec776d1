package io.distsync.boot.internal.config.validation;

import io.distsync.boot.internal.config.binding.BindRules;
import io.distsync.boot.internal.config.binding.DeclaredBean;
import io.distsync.boot.internal.config.document.Placeholders;
import io.distsync.boot.internal.config.document.Preview;
import io.distsync.config.InvalidConfigException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.ConversionNotSupportedException;
import org.springframework.beans.SimpleTypeConverter;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.PlaceholderConfigurerSupport;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.expression.StandardBeanExpressionResolver;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.ParserContext;
import org.springframework.expression.spel.SpelParserConfiguration;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.PlaceholderResolutionException;
import org.springframework.util.PropertyPlaceholderHelper;

/**
 * Checks that the container could inject the application's {@code @Value} annotations at the next start. It parses
 * expressions, but does not evaluate them. This class is not thread-safe.
 */
final class InjectedValues {

    private final List<Point> points = new ArrayList<>();
    private final List<PlaceholderUse> injectedOnce = new ArrayList<>();
    private final SimpleTypeConverter converter = new SimpleTypeConverter();
    private final PropertyPlaceholderHelper placeholders;

    /** The text that each point has last accepted. A conversion may be slow, for example for a resource pattern. */
    private final IdentityHashMap<Point, String> accepted = new IdentityHashMap<>();

    private record Point(String text, TypeDescriptor type, Class<?> owner) {

        @Override
        public String toString() {
            // The default of a placeholder may be a secret.
            return "@Value(\"" + text.replaceAll("(?s):.*", ":...") + "\") in " + owner.getName();
        }
    }

    InjectedValues(ConfigurableListableBeanFactory beans) {
        for (DeclaredBean bean : DeclaredBean.findAll(beans)) {
            int first = points.size();
            collect(bean);
            addInjectedOnce(bean, points.subList(first, points.size()));
        }
        converter.setConversionService(BindRules.conversionServiceBean(beans).orElseGet(beans::getConversionService));
        beans.copyRegisteredEditorsTo(converter);
        placeholders = requiresValues(beans) ? Placeholders.STRICT : Placeholders.LENIENT;
    }

    /** With several configurers, a value may come from a source that the preview lacks. */
    private static boolean requiresValues(ConfigurableListableBeanFactory beans) {
        try {
            beans.resolveEmbeddedValue("${sync.config.undefined-placeholder}");
            return false;
        } catch (IllegalArgumentException e) {
            return beans.getBeanNamesForType(PlaceholderConfigurerSupport.class, false, false).length == 1;
        }
    }

    /** Other scopes and {@code LiveProperties} create new instances, which receive the current values. */
    private void addInjectedOnce(DeclaredBean bean, List<Point> own) {
        for (Point point : own) {
            if (bean.definition().isSingleton()
                    && AnnotatedBeans.isOfApplication(point.owner())
                    && bean.annotation(ConfigurationProperties.class) == null) {
                String description = AnnotationUse.keysOf(point.text()) + ": @Value in "
                        + point.owner().getName();
                injectedOnce.add(new PlaceholderUse(description, bean.name(), point.text(), null));
            }
        }
    }

    private void collect(DeclaredBean bean) {
        Method factory = bean.factoryMethod();
        if (factory != null) {
            collect(factory, null);
        }
        if (bean.type().getName().startsWith("org.springframework.")) {
            return;
        }
        List<AccessibleObject> members = bean.members();
        boolean hasOneConstructor =
                members.stream().filter(Constructor.class::isInstance).count() == 1;
        for (AccessibleObject member : members) {
            Value value = valueOf(member);
            if (member instanceof Field field && value != null && !Modifier.isStatic(field.getModifiers())) {
                points.add(new Point(value.value(), new TypeDescriptor(field), bean.type()));
            } else if (member instanceof Executable executable
                    && (value != null
                            || member.isAnnotationPresent(Autowired.class)
                            || (member instanceof Constructor && hasOneConstructor && factory == null))) {
                collect(executable, value);
            }
        }
    }

    private void collect(Executable executable, @Nullable Value ofMethod) {
        for (Parameter parameter : executable.getParameters()) {
            Value own = valueOf(parameter);
            Value value = own != null ? own : ofMethod;
            if (value != null) {
                points.add(new Point(
                        value.value(),
                        new TypeDescriptor(MethodParameter.forParameter(parameter)),
                        executable.getDeclaringClass()));
            }
        }
    }

    private static @Nullable Value valueOf(AnnotatedElement element) {
        return AnnotatedElementUtils.getMergedAnnotation(element, Value.class);
    }

    /** Returns the annotations that keep their values until a restart. */
    List<PlaceholderUse> injectedOnce() {
        return injectedOnce;
    }

    /** Returns a parser that treats a missing value as the container does. */
    PropertyPlaceholderHelper placeholders() {
        return placeholders;
    }

    /** Returns the texts of the annotations. */
    List<String> texts() {
        return points.stream().map(Point::text).toList();
    }

    List<String> problems(Preview preview) {
        return points.stream()
                .flatMap(point -> problem(point, preview).map(problem -> point + ": " + problem).stream())
                .distinct()
                .toList();
    }

    private Optional<String> problem(Point point, Preview preview) {
        try {
            String text = placeholders.replacePlaceholders(point.text(), preview::lookUp);
            if (!text.equals(accepted.get(point))) {
                check(text, point.type());
                accepted.put(point, text);
            }
            return Optional.empty();
        } catch (PlaceholderResolutionException e) {
            return Optional.of("has a placeholder that is circular or has no value");
        } catch (ExpressionException e) {
            return Optional.of("is not a valid expression");
        } catch (ConversionNotSupportedException e) {
            return Optional.empty(); // The container resolves such types, for example a provider, in another way.
        } catch (TypeMismatchException e) {
            return Optional.of("cannot be converted to " + point.type().getResolvableType());
        } catch (InvalidConfigException e) {
            return Optional.of(String.join("; ", e.problems()));
        } catch (RuntimeException e) {
            return Optional.of(Placeholders.unreadable(e));
        }
    }

    private void check(String text, TypeDescriptor type) {
        if (text.contains(StandardBeanExpressionResolver.DEFAULT_EXPRESSION_PREFIX)) {
            // The container lifts the limit of the length through a system property.
            if (text.length() <= SpelParserConfiguration.DEFAULT_MAX_EXPRESSION_LENGTH) {
                new SpelExpressionParser().parseExpression(text, ParserContext.TEMPLATE_EXPRESSION);
            }
        } else if (!AutoCloseable.class.isAssignableFrom(type.getType())) {
            converter.convertIfNecessary(text, type.getType(), type);
        }
    }
}
