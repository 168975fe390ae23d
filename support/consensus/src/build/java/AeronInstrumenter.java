import java.io.IOException;
import java.net.JarURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

/**
 * A build step that prepares the classes of Aeron Cluster and of its archive for the corrections, without changing any
 * logic. It relocates them, so that no other Aeron on an application's class path can take their place. It opens a few
 * for inheritance, and makes Aeron create Epona's subclasses of them. It also redirects Aeron's queries of files.
 */
final class AeronInstrumenter extends ClassVisitor {
    private static final String AERON = "io/aeron/cluster/";

    /** Only this package is relocated. The archive's client and codecs are below it, and stay as they are. */
    private static final String ARCHIVE = "io/aeron/archive/";

    private static final String SHADED = "io/epona/shaded/";
    private static final String PUBLISHER = AERON + "ConsensusPublisher";
    private static final String CLAIM = "io/aeron/logbuffer/BufferClaim";

    private static final Map<String, String> SUBCLASSES = Map.of(
            AERON + "ConsensusModuleAgent",
            "io/epona/consensus/CorrectedAgent",
            AERON + "Election",
            "io/epona/consensus/CorrectedElection",
            AERON + "ConsensusAdapter",
            "io/epona/consensus/VersionedAdapter",
            PUBLISHER,
            "io/epona/consensus/VersionedPublisher",
            AERON + "service/ClusteredServiceAgent",
            "io/epona/consensus/CorrectedServiceAgent",
            ARCHIVE + "RecordingSession",
            "io/epona/consensus/CorrectedRecordingSession");

    /** These lose {@code final}, and they and their members become public. */
    private static final Set<String> OPENED = Set.of(
            AERON + "ConsensusModuleAgent",
            AERON + "Election",
            AERON + "ConsensusModule$Context",
            AERON + "ConsensusAdapter",
            PUBLISHER,
            AERON + "LogPublisher",
            AERON + "RecordingLog",
            AERON + "RecordingLog$Entry",
            AERON + "service/ClusteredServiceAgent",
            AERON + "service/ConsensusModuleProxy",
            ARCHIVE + "Archive$Context",
            ARCHIVE + "RecordingSession");

    /** These become public, but their members do not. A subclass names them in its constructor. */
    private static final Set<String> PARAMETER_TYPES = Set.of(
            ARCHIVE + "ArchiveConductor",
            ARCHIVE + "ArchiveConductor$Recorder",
            ARCHIVE + "ControlSession",
            ARCHIVE + "RecordingEventsProxy");

    /** These methods of {@code java.io.File} hide I/O errors, and are replaced with those of {@code CorrectedFile}. */
    private static final Set<String> FILE_QUERIES = Set.of("exists", "length", "list");

    /** These fields lose {@code final}, so that the members can change. */
    private static final Set<String> MEMBER_FIELDS = Set.of("activeMembers", "rankedPositions", "clusterMembers");

    private final Set<String> replaced;
    private boolean isPublisher;
    private boolean isOpened;

    private AeronInstrumenter(ClassVisitor next, Set<String> replaced) {
        super(Opcodes.ASM9, next);
        this.replaced = replaced;
    }

    /** Reads Aeron from the class path, and writes its classes into the directory that the argument names. */
    public static void main(String[] arguments) throws IOException {
        Set<String> replaced = new HashSet<>();
        instrumentJarOf(AERON + "Election.class", arguments[0], replaced);
        instrumentJarOf(ARCHIVE + "Archive.class", arguments[0], replaced);
        if (!replaced.equals(SUBCLASSES.keySet())) {
            throw new IllegalStateException("Aeron does not create all corrected classes: created=" + replaced);
        }
    }

    private static boolean isRelocated(String name) {
        return name.startsWith(AERON) || name.startsWith(ARCHIVE) && name.indexOf('/', ARCHIVE.length()) < 0;
    }

    private static void instrumentJarOf(String resource, String directory, Set<String> replaced) throws IOException {
        JarURLConnection source =
                (JarURLConnection) ClassLoader.getSystemResource(resource).openConnection();
        try (JarFile jar = source.getJarFile()) {
            for (JarEntry entry : jar.stream().toList()) {
                if (isRelocated(entry.getName()) && entry.getName().endsWith(".class")) {
                    ClassWriter writer = new ClassWriter(0);
                    new ClassReader(jar.getInputStream(entry))
                            .accept(new AeronInstrumenter(new ClassRemapper(writer, new Relocation()), replaced), 0);
                    Path target = Path.of(directory, SHADED + entry.getName());
                    Files.createDirectories(target.getParent());
                    Files.write(target, writer.toByteArray());
                }
            }
        }
    }

    private static int asPublic(int access) {
        return access & ~(Opcodes.ACC_PRIVATE | Opcodes.ACC_PROTECTED) | Opcodes.ACC_PUBLIC;
    }

    private static int classAccess(String name, int access) {
        return OPENED.contains(name) || PARAMETER_TYPES.contains(name) ? asPublic(access) & ~Opcodes.ACC_FINAL : access;
    }

    private int memberAccess(int access) {
        return isOpened && (access & Opcodes.ACC_SYNTHETIC) == 0 ? asPublic(access) : access;
    }

    @Override
    public void visit(int version, int access, String name, String signature, String parent, String[] interfaces) {
        isOpened = OPENED.contains(name);
        isPublisher = name.equals(PUBLISHER);
        super.visit(version, classAccess(name, access), name, signature, parent, interfaces);
    }

    @Override
    public void visitInnerClass(String name, String outerName, String innerName, int access) {
        super.visitInnerClass(name, outerName, innerName, classAccess(name, access));
    }

    @Override
    public FieldVisitor visitField(int access, String name, String descriptor, String signature, Object value) {
        int removed = isOpened && MEMBER_FIELDS.contains(name) ? Opcodes.ACC_FINAL : 0;
        return super.visitField(memberAccess(access) & ~removed, name, descriptor, signature, value);
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] thrown) {
        return new Substitution(super.visitMethod(memberAccess(access), name, descriptor, signature, thrown));
    }

    /**
     * Replaces each {@code new} of a corrected class with one of its subclass, and lets the publisher's commit the
     * messages.
     */
    private final class Substitution extends MethodVisitor {
        Substitution(MethodVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            super.visitTypeInsn(opcode, opcode == Opcodes.NEW ? SUBCLASSES.getOrDefault(type, type) : type);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (isPublisher && owner.equals(CLAIM) && name.equals("commit")) {
                super.visitVarInsn(Opcodes.ALOAD, 0);
                super.visitMethodInsn(
                        Opcodes.INVOKESTATIC,
                        SUBCLASSES.get(PUBLISHER),
                        name,
                        "(L" + CLAIM + ";L" + PUBLISHER + ";)V",
                        false);
            } else if (owner.equals("java/io/File") && FILE_QUERIES.contains(name)) {
                super.visitMethodInsn(
                        Opcodes.INVOKESTATIC,
                        "io/epona/consensus/CorrectedFile",
                        name,
                        "(Ljava/io/File;" + descriptor.substring(1),
                        false);
            } else if (opcode != Opcodes.INVOKESPECIAL || !SUBCLASSES.containsKey(owner)) {
                super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
            } else if (name.equals("<init>")) {
                replaced.add(owner);
                super.visitMethodInsn(opcode, SUBCLASSES.get(owner), name, descriptor, isInterface);
            } else {
                throw new IllegalStateException("call would bypass a correction: method=" + owner + "." + name);
            }
        }
    }

    /** Renames the classes, also where a default setting names one. */
    private static final class Relocation extends Remapper {
        Relocation() {
            super(Opcodes.ASM9);
        }

        @Override
        public String map(String name) {
            return isRelocated(name) ? SHADED + name : name;
        }

        @Override
        public Object mapValue(Object value) {
            return value instanceof String text && text.startsWith(AERON.replace('/', '.'))
                    ? SHADED.replace('/', '.') + text
                    : super.mapValue(value);
        }
    }
}
