/**
 * The functions and classes of Node's native bindings that run for real. Each only computes, or tutti wraps it or
 * replaces its methods. A function that tutti replaces as a whole, such as `open` of `fs`, is not listed.
 * `test/fidelity/node/bindings.test.ts` fails when Node adds a function.
 */
export const allowedBindingFunctions: Readonly<Record<string, string>> = {
  async_context_frame: 'getContinuationPreservedEmbedderData setContinuationPreservedEmbedderData',
  async_wrap: `setupHooks setCallbackTrampoline pushAsyncContext popAsyncContext executionAsyncResource
    lazyExecutionAsyncResource clearAsyncIdStack queueDestroyAsyncId setPromiseHooks getPromiseHooks
    registerDestroyHook`,
  blob: 'createBlob storeDataObject getDataObject revokeObjectURL concat',
  block_list: 'BlockList SocketAddress',
  buffer: `atob btoa byteLengthUtf8 byteLengthUtf8Fast copy compare compareOffset fill indexOfBuffer indexOfNumber
    indexOfString copyArrayBuffer createUnsafeArrayBuffer arrayBufferAlignedOffset swap16 swap32 swap64 isUtf8 isAscii
    isLatin1 mask stringLengthUtf8 asciiSlice base64Slice base64urlSlice latin1Slice hexSlice ucs2Slice utf8Slice
    base64Write base64urlWrite hexWrite ucs2Write asciiWriteStatic latin1WriteStatic utf8WriteStatic setDetachKey`,
  // The last three are data. They are listed so that nothing reads them, because each read builds them again.
  builtins: `getCacheUsage compileFunction hasCachedBuiltins setInternalLoaders importBuiltinSourceTextModule
    natives builtinIds builtinCategories`,
  cares_wrap: 'canonicalizeIP convertIpv6StringToBuffer strerror GetAddrInfoReqWrap GetNameInfoReqWrap QueryReqWrap',
  cjs_lexer: 'parse',
  contextify: 'makeContext ContextifyScript compileFunction compileFunctionForCJSLoader containsModuleSyntax',
  credentials: 'safeGetenv getTempDir',
  crypto: `AESCipherJob ChaCha20Poly1305CipherJob CipherBase getSSLCiphers getCiphers publicEncrypt privateDecrypt
    privateEncrypt publicDecrypt getCipherInfo DiffieHellman DiffieHellmanGroup DhKeyPairGenJob DHBitsJob
    DsaKeyPairGenJob ECDH ECDHConvertKey getCurves EcKeyPairGenJob Hash getHashes getCachedAliases oneShotDigest HashJob
    HKDFJob Hmac HmacJob NamedKeyPairGenJob SecretKeyGenJob KeyObjectHandle isKeyAlgorithmAvailable Mac getMacs
    getCachedMacAliases createCryptoKeyClass getCryptoKeySlots isCryptoKey createNativeKeyObjectClass getKeyObjectSlots
    isKeyObject PBKDF2Job parsePKCS12 RandomBytesJob RandomPrimeJob CheckPrimeJob RsaKeyPairGenJob RSACipherJob
    SecureContext getBundledRootCertificates resetRootCertStore getUserRootCertificates
    startLoadingCertificatesOffThread getCertificateCompressionAlgorithms Sign SignJob certVerifySpkac
    certExportPublicKey certExportChallenge timingSafeEqual getFipsCrypto getFipsCryptoGeneration
    setupFipsIndicatorChannel testFipsCrypto secureBuffer secureHeapUsed getOpenSSLSecLevelCrypto Verify
    createX509CertificateClass isX509Certificate parseX509 parseX509Snapshot getX509CertificateSnapshot Argon2Job
    KEMEncapsulateJob KEMDecapsulateJob KmacJob ScryptJob TurboShakeJob KangarooTwelveJob`,
  diagnostics_channel: 'linkNativeChannel notifyChannelActive notifyChannelInactive',
  encoding_binding: 'encodeInto encodeUtf8String decodeUTF8 toASCII toUnicode',
  errors: `setPrepareStackTraceCallback setGetSourceMapErrorSource setSourceMapsEnabled setMaybeCacheGeneratedSourceMap
    setEnhanceStackForFatalException noSideEffectsToString triggerUncaughtException getErrorSourcePositions`,
  fs: 'FSReqCallback StatWatcher',
  fs_event_wrap: 'FSEvent',
  http2: 'nghttp2ErrorString refreshDefaultSettings packSettings setCallbackFunctions Http2Stream Http2Session',
  http_parser: 'HTTPParser',
  icu: 'getStringWidth icuErrName transcode getConverter decode hasConverter',
  // A debugger that attaches to the thread needs the functions for tasks.
  inspector: 'url asyncTaskScheduled asyncTaskCanceled asyncTaskStarted asyncTaskFinished',
  js_stream: 'JSStream',
  messaging: `MessageChannel MessagePort exposeLazyDOMExceptionProperty stopMessagePort drainMessagePort
    receiveMessageOnPort moveMessagePortToContext setDeserializerCreateObjectFunction broadcastChannel structuredClone
    DOMException QuotaExceededError`,
  module_wrap: `ModuleWrap setImportModuleDynamicallyCallback setInitializeImportMetaObjectCallback
    setImportMetaResolveInitializer createRequiredModuleFacade throwIfPromiseRejected`,
  modules: 'parsePackageJSON getCompileCacheDir flushCompileCache getCompileCacheEntry saveCompileCacheEntry',
  options: `getCLIOptionsValues getCLIOptionsInfo getOptionsAsFlags getEmbedderOptions getEnvOptionsInputType
    getNamespaceOptionsInputType parseNodeOptionsEnvVar`,
  performance: 'Histogram SlidingWindowHistogram setupObservers notify createELDHistogram markBootstrapComplete',
  permission: 'has drop',
  pipe_wrap: 'PipeConnectWrap',
  process_methods: 'setEmitWarningSync _debugEnd',
  process_wrap: 'getEnvPairs',
  report: `getReport getCompact getExcludeNetwork setExcludeNetwork getExcludeEnv getDirectory getFilename getSignal
    shouldReportOnFatalError shouldReportOnSignal shouldReportOnUncaughtException`,
  sea: 'isSea isVfsEnabled isVfsArchiveEnabled isExperimentalSeaWarningNeeded getAsset getAssetKeys getMainCode',
  serdes: 'Serializer Deserializer',
  stream_wrap: 'ShutdownWrap WriteWrap',
  string_decoder: 'decode flush',
  task_queue: 'enqueueMicrotask setTickCallback runMicrotasks setPromiseRejectCallback',
  tcp_wrap: 'TCPConnectWrap',
  trace_events: `hasAgent getEnabledCategories setTraceCategoryStateUpdateHandler getCategoryEnabledBuffer
    isTraceCategoryEnabled trace`,
  types: `isArgumentsObject isArrayBuffer isAsyncFunction isBigIntObject isBooleanObject isDate isExternal
    isGeneratorFunction isGeneratorObject isMap isMapIterator isModuleNamespaceObject isNativeError isNumberObject
    isPromise isProxy isRegExp isSet isSetIterator isSharedArrayBuffer isStringObject isSymbolObject isWeakMap isWeakSet
    isAnyArrayBuffer isBoxedPrimitive`,
  udp_wrap: 'SendWrap',
  url: 'domainToASCII domainToUnicode format getOrigin parse pathToFileURL update canParse',
  url_pattern: 'URLPattern',
  util: `getSharedArrayBufferGrowable isInsideNodeModules defineLazyProperties getPromiseDetails getProxyDetails
    getCallerLocation previewEntries getOwnNonIndexProperties getConstructorName getExternalValue getCallSites parseEnv
    arrayBufferViewHasBuffer constructSharedArrayBuffer markPromiseAsHandled isArrayBuffer isArrayBufferView
    isAsyncFunction isDataView isDate isExternal isMap isMapIterator isNativeError isPromise isRegExp isSet
    isSetIterator isTypedArray isUint8Array isAnyArrayBuffer`,
  uv: 'errname getErrorMap getErrorMessage',
  v8: 'cachedDataVersionTag',
  wasm_web_api: 'setImplementation',
  // `sessionStorage` is a database in memory. `localStorage` needs a flag of Node that no simulated process has.
  webstorage: 'Storage',
  zlib: 'Zlib BrotliEncoder BrotliDecoder ZstdCompress ZstdDecompress crc32 crc32c',
};
