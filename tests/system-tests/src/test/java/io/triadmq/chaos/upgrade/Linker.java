package io.triadmq.chaos.upgrade;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.DirectMethodHandleDesc.Kind;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.TypeDescriptor;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Resolves references to TriadMQ's classes on a class path, by the JVM's rules. The JVM itself resolves only those that a run reaches. */
final class Linker implements AutoCloseable {
    private final URLClassLoader loader;

    Linker(List<Path> classPath) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path entry : classPath) {
            urls.add(entry.toUri().toURL());
        }
        loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /** Returns a line for each reference that does not link. The directory must be on the class path. */
    List<String> brokenReferences(Path classes) throws IOException {
        List<String> broken = new ArrayList<>();
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file :
                    files.filter(it -> it.toString().endsWith(".class")).toList()) {
                ClassModel model = ClassFile.of().parse(file);
                String name = model.thisClass().asInternalName().replace('/', '.');
                for (ConstantDesc reference : references(model)) {
                    try {
                        resolve(
                                reference,
                                MethodHandles.privateLookupIn(loader.loadClass(name), MethodHandles.lookup()));
                    } catch (ReflectiveOperationException | LinkageError | TypeNotPresentException e) {
                        broken.add(name + ": " + e);
                    }
                }
            }
        }
        return broken;
    }

    /** Whether a public class or member exists. The line has the class, and for a member its name and descriptor. */
    boolean offers(String line) {
        String[] parts = line.split(" ", -1);
        try {
            Class<?> type = loader.loadClass(parts[0]);
            if (parts.length == 1) {
                return !Modifier.isPrivate(type.getModifiers())
                        && (type.isMemberClass() || Modifier.isPublic(type.getModifiers()));
            }
            if (!parts[2].startsWith("(")) {
                return type.getField(parts[1]).getType().descriptorString().equals(parts[2]);
            }
            MethodType signature = signature(parts[2]);
            return parts[1].equals("<init>")
                    ? Modifier.isPublic(type.getDeclaredConstructor(signature.parameterArray())
                            .getModifiers())
                    : Stream.of(type.getMethods())
                            .anyMatch(method -> method.getName().equals(parts[1])
                                    && MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                                            .equals(signature));
        } catch (ReflectiveOperationException | TypeNotPresentException e) {
            return false;
        }
    }

    /** Unlike {@link ConstantDesc#resolveConstantDesc}, the JVM needs no access to the types in a signature. */
    private void resolve(ConstantDesc reference, MethodHandles.Lookup caller) throws ReflectiveOperationException {
        if (!(reference instanceof DirectMethodHandleDesc member)) {
            var _ = signature(descriptors(reference));
            return;
        }
        Class<?> owner = signature(member.owner().descriptorString()).returnType();
        MethodType type = signature(member.lookupDescriptor());
        String name = member.methodName();
        var _ = switch (member.kind()) {
            case STATIC, INTERFACE_STATIC -> caller.findStatic(owner, name, type);
            case VIRTUAL, INTERFACE_VIRTUAL -> caller.findVirtual(owner, name, type);
            case SPECIAL, INTERFACE_SPECIAL -> caller.findSpecial(owner, name, type, caller.lookupClass());
            case CONSTRUCTOR -> caller.findConstructor(owner, type);
            case GETTER, SETTER -> caller.findGetter(owner, name, type.returnType());
            case STATIC_GETTER, STATIC_SETTER -> caller.findStaticGetter(owner, name, type.returnType());
        };
        // A lookup ignores whether a method's owner is a class or an interface, but the JVM does not.
        if (member.lookupDescriptor().startsWith("(") && owner.isInterface() != member.isOwnerInterface()) {
            throw new IncompatibleClassChangeError(member.toString());
        }
    }

    /** Loads the types of a descriptor. That of a class or a field becomes the return type. */
    private MethodType signature(String descriptor) {
        return MethodType.fromMethodDescriptorString(
                descriptor.startsWith("(") ? descriptor : "()" + descriptor, loader);
    }

    private static Set<ConstantDesc> references(ClassModel model) {
        Set<ConstantDesc> references = new LinkedHashSet<>();
        for (PoolEntry entry : model.constantPool()) {
            if (entry instanceof ClassEntry type) {
                references.add(type.asSymbol());
            } else if (entry instanceof MethodHandleEntry handle) {
                references.add(handle.asSymbol());
            }
        }
        for (MethodModel method : model.methods()) {
            references.add(method.methodTypeSymbol());
            method.code().ifPresent(code -> code.forEach(element -> addMember(element, references)));
        }
        references.removeIf(reference -> !descriptors(reference).contains("Lio/triadmq/"));
        return references;
    }

    private static String descriptors(ConstantDesc reference) {
        return switch (reference) {
            case DirectMethodHandleDesc member -> member.owner().descriptorString() + member.lookupDescriptor();
            case TypeDescriptor type -> type.descriptorString();
            default -> "";
        };
    }

    private static void addMember(CodeElement element, Set<ConstantDesc> references) {
        switch (element) {
            case InvokeInstruction call ->
                references.add(MethodHandleDesc.of(
                        kind(call),
                        call.owner().asSymbol(),
                        call.name().stringValue(),
                        call.type().stringValue()));
            case FieldInstruction field ->
                references.add(MethodHandleDesc.ofField(
                        kind(field), field.owner().asSymbol(), field.name().stringValue(), field.typeSymbol()));
            case InvokeDynamicInstruction lambda
            when lambda.bootstrapMethod().methodName().equals("metafactory") ->
                references.add(MethodHandleDesc.ofMethod(
                        Kind.INTERFACE_VIRTUAL,
                        lambda.typeSymbol().returnType(),
                        lambda.name().stringValue(),
                        (MethodTypeDesc) lambda.bootstrapArgs().getFirst()));
            default -> {}
        }
    }

    private static Kind kind(InvokeInstruction call) {
        return switch (call.opcode()) {
            case INVOKESTATIC -> call.isInterface() ? Kind.INTERFACE_STATIC : Kind.STATIC;
            case INVOKEINTERFACE -> Kind.INTERFACE_VIRTUAL;
            case INVOKEVIRTUAL -> Kind.VIRTUAL;
            default ->
                call.name().equalsString("<init>")
                        ? Kind.CONSTRUCTOR
                        : call.isInterface() ? Kind.INTERFACE_SPECIAL : Kind.SPECIAL;
        };
    }

    /** A write links as a read does, unless the field is final. A class writes its own final fields, which no lookup may do. */
    private static Kind kind(FieldInstruction field) {
        return switch (field.opcode()) {
            case GETSTATIC, PUTSTATIC -> Kind.STATIC_GETTER;
            default -> Kind.GETTER;
        };
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
