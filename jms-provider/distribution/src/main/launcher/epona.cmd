@echo off
rem Runs Epona's command-line tool on Windows. Requires Java 25 or later, from JAVA_HOME or else from the PATH.
rem EPONA_JAVA_OPTS: JVM options for "epona run". EPONA_CLI_JAVA_OPTS: the same for other commands.
setlocal DisableDelayedExpansion

set "java=java.exe"
if defined JAVA_HOME set "java=%JAVA_HOME%\bin\java.exe"
set "java=%java:"=%"
if not exist "%java%" set "java=java.exe"

rem This prints a line such as "openjdk 25.0.3+9" without starting a JVM. Java 8 rejects the option.
set version=0
for /f "tokens=2 delims=.+- " %%v in ('call "%java%" --full-version 2^>nul') do set "version=%%v"
if %version% LSS 25 goto refuse

set options=%EPONA_CLI_JAVA_OPTS%
if "%~1"=="run" set options=%EPONA_JAVA_OPTS%

set "lib=%~dp0..\lib"
if "%~1"=="perf" goto perf
rem Wine's cmd expands no wildcard in quotes, and the path may have spaces.
pushd "%lib%" || exit /b 1
for %%j in (epona-server-*.jar) do set "jar=%lib%\%%j"
popd
"%java%" "@%lib%\jvm.options" %options% -jar "%jar%" %*
exit /b %ERRORLEVEL%

:perf
rem The harness ignores a first argument "perf", since shift does not change the list of all arguments.
"%java%" -XX:+ExitOnOutOfMemoryError --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow %options% "-Depona.perf.jars=%lib%/*" "-Depona.perf.options=@%lib%\jvm.options" -cp "%lib%\*" io.epona.perf.cli.PerfCli %*
exit /b %ERRORLEVEL%

:refuse
>&2 echo epona: needs Java 25 or later (JAVA_HOME or java on the PATH): tried "%java%"
rem 3: the broker could not start.
if "%~1"=="run" exit /b 3
exit /b 1
