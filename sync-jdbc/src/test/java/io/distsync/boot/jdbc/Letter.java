package io.distsync.boot.jdbc;

import static java.util.Objects.requireNonNull;

import jakarta.persistence.Basic;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import java.lang.invoke.MethodHandles;
import java.util.function.Consumer;
import java.util.function.Supplier;
import net.bytebuddy.ByteBuddy;
import org.hibernate.bytecode.enhance.spi.DefaultEnhancementContext;
import org.hibernate.bytecode.enhance.spi.Enhancer;
import org.hibernate.bytecode.internal.BytecodeProviderInitiator;

/** The template of an entity with Hibernate's bytecode enhancement. It supplies and accepts its body. */
@Entity
class Letter implements Supplier<String>, Consumer<String> {

    @Id
    private long id = 1;

    @Basic(fetch = FetchType.LAZY)
    private String body = "text";

    /** Defines a class with another name, because this one is already loaded. It can be called only once. */
    static Class<?> enhanced() {
        String name = Letter.class.getName() + "Enhanced";
        byte[] plain = new ByteBuddy().redefine(Letter.class).name(name).make().getBytes();
        Enhancer enhancer = requireNonNull(
                BytecodeProviderInitiator.buildDefaultBytecodeProvider().getEnhancer(new DefaultEnhancementContext()));
        try {
            return MethodHandles.lookup().defineClass(enhancer.enhance(name, plain));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public String get() {
        return body;
    }

    @Override
    public void accept(String text) {
        body = text;
    }
}
