#Signature file v4.1
#Version 1.0

CLSS public final !enum io.epona.protocol.Durability
fld public final static io.epona.protocol.Durability FSYNC
fld public final static io.epona.protocol.Durability MEMORY
fld public final static io.epona.protocol.Durability OS
fld public final static java.lang.String PROPERTY = "JMS_Epona_Durability"
meth public java.lang.String label()
meth public static io.epona.protocol.Durability valueOf(java.lang.String)
meth public static io.epona.protocol.Durability[] values()
meth public static java.lang.String labels()
meth public static java.util.Optional<io.epona.protocol.Durability> named(java.lang.String)
supr java.lang.Enum<io.epona.protocol.Durability>

CLSS public final io.epona.protocol.EponaUri
cons public init(java.util.List<io.epona.protocol.EponaUri$Host>,java.lang.String,java.util.Map<io.epona.protocol.UriText,java.lang.String>,java.util.Map<io.epona.protocol.UriOption,java.lang.Integer>,io.epona.protocol.tls.ClientTls)
fld public final static java.lang.String DEFAULT = "epona://127.0.0.1:7667"
innr public final static Host
meth public boolean isCompressing()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int option(io.epona.protocol.UriOption)
meth public io.epona.protocol.EponaUri withClientId(java.lang.String)
meth public io.epona.protocol.EponaUri withHostsOf(io.epona.protocol.EponaUri)
meth public io.epona.protocol.EponaUri withSslContext(javax.net.ssl.SSLContext)
meth public io.epona.protocol.LoginMechanism loginMechanism()
meth public io.epona.protocol.tls.ClientTls tls()
meth public java.lang.String address()
meth public java.lang.String clientId()
meth public java.lang.String text(io.epona.protocol.UriText)
meth public java.lang.String vmName()
meth public java.util.List<io.epona.protocol.EponaUri$Host> hosts()
meth public java.util.Map<io.epona.protocol.UriOption,java.lang.Integer> options()
meth public java.util.Map<io.epona.protocol.UriText,java.lang.String> texts()
meth public static io.epona.protocol.EponaUri parse(java.lang.String)
supr java.lang.Record

CLSS public final static io.epona.protocol.EponaUri$Host
 outer io.epona.protocol.EponaUri
cons public init(java.lang.String,int)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int port()
meth public java.lang.String name()
supr java.lang.Record

CLSS public final !enum io.epona.protocol.LoginMechanism
fld public final static io.epona.protocol.LoginMechanism LDAP
fld public final static io.epona.protocol.LoginMechanism OIDC
fld public final static io.epona.protocol.LoginMechanism SCRAM
meth public java.lang.String label()
meth public static io.epona.protocol.LoginMechanism of(java.lang.String)
meth public static io.epona.protocol.LoginMechanism valueOf(java.lang.String)
meth public static io.epona.protocol.LoginMechanism[] values()
supr java.lang.Enum<io.epona.protocol.LoginMechanism>

CLSS public final io.epona.protocol.text.StartPosition
cons public init(long,java.lang.String)
fld public final static io.epona.protocol.text.StartPosition AT_END
fld public final static long NOW = 0
fld public final static long OLDEST = 1
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String messageId()
meth public long position()
meth public static io.epona.protocol.text.StartPosition parse(java.lang.String)
supr java.lang.Record

CLSS public final io.epona.protocol.tls.ClientTls
cons public init(io.epona.protocol.tls.TlsFiles,java.lang.String)
cons public init(io.epona.protocol.tls.TlsFiles,java.lang.String,javax.net.ssl.SSLContext)
fld public final static java.lang.String UNTRUSTED_CA = "untrusted CA"
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.epona.protocol.tls.TlsFiles files()
meth public java.lang.String hostName()
meth public javax.net.ssl.SSLContext context()
meth public javax.net.ssl.SSLContext readFiles() throws io.epona.protocol.tls.TlsException
meth public javax.net.ssl.SSLSocket socket(java.net.Socket,java.lang.String) throws io.epona.protocol.tls.TlsException,java.io.IOException
supr java.lang.Record

CLSS public final io.epona.protocol.tls.ServerTls
cons public init(io.epona.protocol.tls.TlsFiles,io.epona.protocol.tls.ServerTls$ClientCertificates)
innr public final static !enum ClientCertificates
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public io.epona.protocol.tls.ServerTls$ClientCertificates clients()
meth public io.epona.protocol.tls.TlsFiles files()
meth public java.time.Instant validUntil() throws io.epona.protocol.tls.TlsException
meth public java.util.List<java.lang.String> hosts() throws io.epona.protocol.tls.TlsException
meth public javax.net.ssl.SSLContext context() throws io.epona.protocol.tls.TlsException
supr java.lang.Record

CLSS public final static !enum io.epona.protocol.tls.ServerTls$ClientCertificates
 outer io.epona.protocol.tls.ServerTls
fld public final static io.epona.protocol.tls.ServerTls$ClientCertificates NONE
fld public final static io.epona.protocol.tls.ServerTls$ClientCertificates OPTIONAL
fld public final static io.epona.protocol.tls.ServerTls$ClientCertificates REQUIRED
meth public java.lang.String label()
meth public static io.epona.protocol.tls.ServerTls$ClientCertificates valueOf(java.lang.String)
meth public static io.epona.protocol.tls.ServerTls$ClientCertificates[] values()
supr java.lang.Enum<io.epona.protocol.tls.ServerTls$ClientCertificates>

CLSS public final io.epona.protocol.tls.TlsException
supr java.lang.Exception

CLSS public final io.epona.protocol.tls.TlsFiles
cons public init(java.nio.file.Path,java.nio.file.Path,java.nio.file.Path,java.nio.file.Path)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.nio.file.Path certificate()
meth public java.nio.file.Path key()
meth public java.nio.file.Path passwordFile()
meth public java.nio.file.Path trust()
supr java.lang.Record

CLSS public abstract interface java.io.Serializable

CLSS public abstract interface java.lang.Comparable<%0 extends java.lang.Object>
meth public abstract int compareTo({java.lang.Comparable%0})

CLSS public abstract java.lang.Enum<%0 extends java.lang.Enum<{java.lang.Enum%0}>>
cons protected init(java.lang.String,int)
innr public final static EnumDesc
intf java.io.Serializable
intf java.lang.Comparable<{java.lang.Enum%0}>
intf java.lang.constant.Constable
meth protected final java.lang.Object clone() throws java.lang.CloneNotSupportedException
meth protected final void finalize()
meth public final boolean equals(java.lang.Object)
meth public final int compareTo({java.lang.Enum%0})
meth public final int hashCode()
meth public final int ordinal()
meth public final java.lang.Class<{java.lang.Enum%0}> getDeclaringClass()
meth public final java.lang.String name()
meth public final java.util.Optional<java.lang.Enum$EnumDesc<{java.lang.Enum%0}>> describeConstable()
meth public java.lang.String toString()
meth public static <%0 extends java.lang.Enum<{%%0}>> {%%0} valueOf(java.lang.Class<{%%0}>,java.lang.String)
supr java.lang.Object

CLSS public java.lang.Exception
cons protected init(java.lang.String,java.lang.Throwable,boolean,boolean)
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
cons public init(java.lang.Throwable)
supr java.lang.Throwable

CLSS public java.lang.Object
cons public init()
meth protected java.lang.Object clone() throws java.lang.CloneNotSupportedException
meth protected void finalize() throws java.lang.Throwable
 anno 0 java.lang.Deprecated(boolean forRemoval=false, java.lang.String since="9")
meth public boolean equals(java.lang.Object)
meth public final java.lang.Class<?> getClass()
meth public final void notify()
meth public final void notifyAll()
meth public final void wait() throws java.lang.InterruptedException
meth public final void wait(long) throws java.lang.InterruptedException
meth public final void wait(long,int) throws java.lang.InterruptedException
meth public int hashCode()
meth public java.lang.String toString()

CLSS public abstract java.lang.Record
cons protected init()
meth public abstract boolean equals(java.lang.Object)
meth public abstract int hashCode()
meth public abstract java.lang.String toString()
supr java.lang.Object

CLSS public java.lang.Throwable
cons protected init(java.lang.String,java.lang.Throwable,boolean,boolean)
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
cons public init(java.lang.Throwable)
intf java.io.Serializable
meth public final java.lang.Throwable[] getSuppressed()
meth public final void addSuppressed(java.lang.Throwable)
meth public java.lang.StackTraceElement[] getStackTrace()
meth public java.lang.String getLocalizedMessage()
meth public java.lang.String getMessage()
meth public java.lang.String toString()
meth public java.lang.Throwable fillInStackTrace()
meth public java.lang.Throwable getCause()
meth public java.lang.Throwable initCause(java.lang.Throwable)
meth public void printStackTrace()
meth public void printStackTrace(java.io.PrintStream)
meth public void printStackTrace(java.io.PrintWriter)
meth public void setStackTrace(java.lang.StackTraceElement[])
supr java.lang.Object

CLSS public abstract interface java.lang.constant.Constable
meth public abstract java.util.Optional<? extends java.lang.constant.ConstantDesc> describeConstable()

