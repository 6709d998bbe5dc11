package io.canvass.spring.config;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Reads whether a class's constructors and injected methods do more with a dependency than keep it in a field. */
final class Construction extends ClassVisitor {
    private static final Set<String> INJECTING = Set.of("Autowired", "Inject", "Resource");

    private final List<String> own;
    private final List<String> dependency;
    private final List<String> injected;
    private boolean uses;

    private Construction(Class<?> user, Class<?> held) {
        super(SpringAsmInfo.ASM_VERSION);
        own = hierarchy(user).map(Type::getInternalName).toList();
        dependency = Stream.concat(hierarchy(held), ClassUtils.getAllInterfacesForClassAsSet(held).stream())
                .map(Type::getInternalName).toList();
        injected = Stream.of(ReflectionUtils.getAllDeclaredMethods(user))
                .filter(method -> Stream.of(method.getAnnotations())
                        .anyMatch(found -> INJECTING.contains(found.annotationType().getSimpleName())))
                .map(Method::getName).toList();
    }

    /** Also true if the class file cannot be read. */
    static boolean uses(Class<?> user, Class<?> held) {
        Construction reader = new Construction(user, held);
        for (String name : reader.own) {
            try (InputStream in = new ClassPathResource(name + ".class", user.getClassLoader()).getInputStream()) {
                new ClassReader(in).accept(reader, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            } catch (IOException | IllegalArgumentException e) {
                return true;
            }
        }
        return reader.uses;
    }

    private static Stream<Class<?>> hierarchy(Class<?> type) {
        return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .filter(each -> each != Object.class && each != Record.class);
    }

    /** Code that gets the new object can reach the dependency too. */
    private void note(String owner, String descriptor) {
        uses |= Stream.concat(own.stream(), dependency.stream())
                .anyMatch(name -> owner.equals(name) || descriptor.contains("L" + name + ";"));
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String method, String parameters, @Nullable String generic, String @Nullable [] thrown) {
        return !method.equals("<init>") && !injected.contains(method) ? null : new MethodVisitor(api) {
            @Override
            public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
                if (!own.contains(owner)) {
                    note(owner, descriptor);
                }
            }

            @Override
            public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean ofInterface) {
                if (!name.equals("<init>") || !own.contains(owner)) {
                    note(owner, descriptor);
                }
            }

            @Override
            public void visitInvokeDynamicInsn(String name, String descriptor, Handle linker, Object... arguments) {
                note("", descriptor);
            }
        };
    }
}
