package io.distsync.boot.internal.listener;

import io.distsync.internal.message.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.MethodParameter;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.format.support.DefaultFormattingConversionService;

/** Converts keys to the key parameters of listener methods, as Spring MVC converts path variables. Used by the starting thread. */
final class KeyConversion {

    private static final List<String> SERVICE_BEANS =
            List.of("mvcConversionService", "webFluxConversionService", "conversionService");
    private static final TypeDescriptor KEY = TypeDescriptor.valueOf(String.class);

    private final ListableBeanFactory beans;
    private final List<ConversionService> services = new ArrayList<>();

    KeyConversion(ListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Returns the thread-safe conversion for a method. It throws an {@link IllegalArgumentException} for an unsuitable key. */
    Function<String, Object> of(ListenerSignature signature, String prefix) {
        if (!signature.convertsKey()) {
            return key -> key;
        }
        TypeDescriptor type = new TypeDescriptor(
                new MethodParameter(signature.method(), 0).withContainingClass(signature.beanType()));
        ConversionService service = services().stream()
                .filter(each -> each.canConvert(KEY, type))
                .findFirst()
                .orElseThrow(signature::unsupportedKey);
        return key -> {
            Object converted;
            try {
                converted = service.convert(key.substring(prefix.length()), KEY, type);
            } catch (ConversionException e) {
                throw unsuitable(key, type, e);
            }
            if (converted == null) {
                throw unsuitable(key, type, null);
            }
            return converted;
        };
    }

    private static IllegalArgumentException unsuitable(String key, TypeDescriptor type, @Nullable Exception cause) {
        return new IllegalArgumentException(
                "key '" + Text.quote(key) + "' cannot be converted to "
                        + type.getType().getSimpleName() + "; set a prefix that excludes it, or take a String",
                cause);
    }

    /** The last service is the one that Spring Boot would give a web application. */
    private List<ConversionService> services() {
        if (services.isEmpty()) {
            SERVICE_BEANS.stream()
                    .filter(name -> beans.containsBean(name) && beans.isTypeMatch(name, ConversionService.class))
                    .forEach(name -> services.add(beans.getBean(name, ConversionService.class)));
            DefaultFormattingConversionService standard = new DefaultFormattingConversionService();
            ApplicationConversionService.addBeans(standard, beans);
            services.add(standard);
        }
        return services;
    }
}
