decentd_library(api
  DEPS
    codec config core crypto documents http json proof report spending storage nlohmann_json::nlohmann_json OpenSSL::Crypto
    absl::status absl::statusor absl::strings absl::time)

set(dashboard ${PROJECT_SOURCE_DIR}/tools/dashboard)
file(GLOB_RECURSE pages RELATIVE ${dashboard} CONFIGURE_DEPENDS
     ${dashboard}/*.html ${dashboard}/*.css ${dashboard}/*.js ${dashboard}/*.svg)
set(embedded openapi.json=${CMAKE_CURRENT_SOURCE_DIR}/openapi.json)
foreach(page ${pages})
  list(APPEND embedded ${page}=${dashboard}/${page})
endforeach()

# The chat's libraries come from the system. An empty file stands for a missing one.
set(DECENTD_JAVASCRIPT_DIR /usr/share/javascript CACHE PATH "Folder with KaTeX and highlight.js")
function(embed_library name path package feature)
  set(file ${DECENTD_JAVASCRIPT_DIR}/${path})
  file(GLOB found CONFIGURE_DEPENDS ${file})
  if(NOT found)
    message(WARNING "${file} is missing, so the dashboard shows ${feature} as plain text. "
                    "Install ${package}, or set DECENTD_JAVASCRIPT_DIR.")
    set(file ${CMAKE_CURRENT_BINARY_DIR}/missing_library.js)
    file(CONFIGURE OUTPUT ${file} CONTENT "\n")
  endif()
  set(embedded ${embedded} lib/${name}.js=${file} PARENT_SCOPE)
endfunction()
embed_library(katex katex/katex.js libjs-katex formulas)
embed_library(hljs highlight.js/highlight.min.js libjs-highlight.js code)

decentd_embed(api FUNCTION EmbeddedFiles
              SOURCE ${CMAKE_CURRENT_BINARY_DIR}/embedded_files.cc FILES ${embedded})
