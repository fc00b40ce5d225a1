# What `cmake --install build/optimised --component decentd` puts where: the two programs, their manual
# pages and shell completion, the faulty node that `decentctl drill` starts, the prompts that an operator may
# copy and change, examples, monitoring. `--component service` adds systemd's unit, the service's user
# and its directories. The target `installed` builds all of it.
set(DECENTD_SHARE ${CMAKE_INSTALL_DATADIR}/decentd)

if(CMAKE_BUILD_TYPE STREQUAL "Quick")
  install(CODE [[message(WARNING "These programs are not optimised. For a server, use the preset 'optimised'.")]]
          COMPONENT decentd)
endif()

foreach(program decentd decentctl)
  if(TARGET ${program})
    install(TARGETS ${program} RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} COMPONENT decentd)
  endif()
endforeach()

# Apart from what people call; decentctl finds it from where it is itself (tools/decentctl/cluster).
if(TARGET decentd-drill)
  install(TARGETS decentd-drill RUNTIME DESTINATION ${CMAKE_INSTALL_LIBEXECDIR}/decentd
          COMPONENT decentd)
endif()

install(DIRECTORY ${PROJECT_SOURCE_DIR}/node/llm/judge/prompts DESTINATION ${DECENTD_SHARE}
        COMPONENT decentd OPTIONAL)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/deploy/examples ${PROJECT_SOURCE_DIR}/deploy/monitoring
        DESTINATION ${DECENTD_SHARE} COMPONENT decentd OPTIONAL)
# The local models of `decentctl up`.
install(PROGRAMS ${PROJECT_SOURCE_DIR}/deploy/models/install_small_model.sh
                 ${PROJECT_SOURCE_DIR}/deploy/models/fetch_small_model.py
                 ${PROJECT_SOURCE_DIR}/deploy/models/small_model_server.py
        DESTINATION ${DECENTD_SHARE}/models COMPONENT decentd OPTIONAL)
install(FILES ${PROJECT_SOURCE_DIR}/deploy/models/shared_likelihoods.py
        DESTINATION ${DECENTD_SHARE}/models COMPONENT decentd OPTIONAL)
install(FILES ${PROJECT_BINARY_DIR}/verify.html DESTINATION ${DECENTD_SHARE} COMPONENT decentd OPTIONAL)
install(FILES ${PROJECT_SOURCE_DIR}/LICENSE ${PROJECT_SOURCE_DIR}/README.md
              ${PROJECT_SOURCE_DIR}/CHANGELOG.md
        DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT decentd)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/docs/ DESTINATION ${CMAKE_INSTALL_DOCDIR} COMPONENT decentd
        OPTIONAL)

add_custom_target(installed ALL)
add_dependencies(test_programs installed)
if(TARGET decentd-drill)
  add_dependencies(installed decentd-drill)
endif()

# decentd_install_output(path program argument ...): installs what a program prints.
function(decentd_install_output path program)
  if(NOT TARGET ${program})
    return()
  endif()
  get_filename_component(folder ${path} DIRECTORY)
  get_filename_component(name ${path} NAME)
  set(output ${CMAKE_CURRENT_BINARY_DIR}/${name}.printed)
  add_custom_command(OUTPUT ${output} COMMAND ${program} ${ARGN} > ${output} DEPENDS ${program} VERBATIM)
  add_custom_target(print_${name} DEPENDS ${output})
  add_dependencies(installed print_${name})
  install(FILES ${output} DESTINATION ${folder} RENAME ${name} COMPONENT decentd OPTIONAL)
endfunction()

set(share ${CMAKE_INSTALL_DATADIR})
decentd_install_output(${share}/bash-completion/completions/decentctl decentctl completion bash)
decentd_install_output(${share}/zsh/site-functions/_decentctl decentctl completion zsh)
decentd_install_output(${share}/fish/vendor_completions.d/decentctl.fish decentctl completion fish)
decentd_install_output(${CMAKE_INSTALL_MANDIR}/man1/decentctl.1 decentctl --manual man)
decentd_install_output(${CMAKE_INSTALL_MANDIR}/man1/decentd.1 decentd --manual man)

# The unit names where the programs were installed to.
set(systemd ${PROJECT_SOURCE_DIR}/deploy/systemd)
install(CODE "
  set(lib \"\${CMAKE_INSTALL_PREFIX}/lib\")
  file(READ \"${systemd}/decentd.service\" unit)
  string(REPLACE /usr/bin/ \"\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_BINDIR}/\" unit \"\${unit}\")
  file(WRITE \"\$ENV{DESTDIR}\${lib}/systemd/system/decentd.service\" \"\${unit}\")
  message(STATUS \"Installing: \$ENV{DESTDIR}\${lib}/systemd/system/decentd.service\")
" COMPONENT service)
install(FILES ${systemd}/decentd.sysusers DESTINATION lib/sysusers.d RENAME decentd.conf
        COMPONENT service)
install(FILES ${systemd}/decentd.tmpfiles DESTINATION lib/tmpfiles.d RENAME decentd.conf
        COMPONENT service)
